package io.ec2cluster.host;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.ec2cluster.spi.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.List;

/**
 * A permission on a single file. Owner and mode usually decide. Where a group or an ACL may matter,
 * the kernel is asked by a process of the user, and its answer is kept for a minute.
 */
enum Permission {
  READ(044, "-r"),
  WRITE(022, "-w"),
  ENTER(011, "-x");

  private static final Cache<Question, Boolean> ANSWERS =
      CacheBuilder.newBuilder().maximumSize(1000).expireAfterWrite(Duration.ofMinutes(1)).build();

  /** The bits of group and others. Those of the group are also the mask of an ACL (acl(5)). */
  private final int bits;

  private final String option;

  Permission(int bits, String option) {
    this.bits = bits;
    this.option = option;
  }

  private record Question(Permission permission, UserPrincipal user, Inode inode) {}

  /** An owner has every permission, because an owner can change the mode. */
  boolean isGranted(UserPrincipal user, Path path, Inode inode) throws IOException {
    int granted = inode.mode() & bits;
    if (granted == bits
        || (inode.uid() != 0 && Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).equals(user))) {
      return true;
    }
    if (granted == 0) {
      return false;
    }
    Question question = new Question(this, user, inode);
    Boolean answer = ANSWERS.getIfPresent(question);
    if (answer == null) {
      answer = ask(user, path);
      ANSWERS.put(question, answer);
    }
    return answer;
  }

  private boolean ask(UserPrincipal user, Path path) throws IOException {
    CommandResult result =
        UserRights.of(user)
            .execute(List.of("test", option, path.toString()), Duration.ofSeconds(10));
    if (result.exitCode() > 1 || !result.errors().isEmpty()) {
      throw new IOException("'test' gave no answer: " + result.lastWords(1));
    }
    return result.succeeded();
  }
}
