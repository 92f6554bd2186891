package io.ec2cluster.etcd.internal.node;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.file.FileAccess;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file by which {@code etcd leave} asks the {@code etcd run} of the same node to leave, and gets
 * the answer. Two processes must not change the membership of one node at the same time. For use by
 * one thread.
 */
public final class LeaveRequest {
  private static final String WANTED = "wanted";

  private static final Logger LOG = LoggerFactory.getLogger(LeaveRequest.class);

  private final Path file;
  private final OwnedFiles files;

  LeaveRequest(Path file, OwnedFiles files) {
    this.file = file;
    this.files = files;
  }

  /** An answer: the result, and a message for the user. */
  public record Reply(GracefulLeave.Result result, String message) {}

  public void ask() {
    files.write(file, WANTED + "\n");
  }

  /**
   * Whether a request waits for its answer. A request of another user can neither be read nor
   * answered.
   */
  public boolean isWanted() {
    try {
      return OwnedFiles.read(file).strip().equals(WANTED);
    } catch (EnvironmentException unreadable) {
      LOG.warn("ignored: run 'etcd leave' as the user of 'etcd run'", unreadable);
      return false;
    }
  }

  public void answer(Reply answer) {
    files.write(file, answer.result() + " " + answer.message().replace('\n', ' ') + "\n");
  }

  /** The answer, once there is one. */
  public Optional<Reply> findAnswer() {
    String text = OwnedFiles.read(file).strip();
    if (text.isEmpty() || text.equals(WANTED)) {
      return Optional.empty();
    }
    int blank = text.indexOf(' ');
    String word = blank < 0 ? text : text.substring(0, blank);
    String message = blank < 0 ? "" : text.substring(blank + 1);
    return Optional.of(new Reply(GracefulLeave.Result.valueOf(word), message));
  }

  /** Deletes the request and its answer. */
  public void forget() {
    FileAccess.run("deleting", file, () -> OwnedFiles.delete(file));
  }
}
