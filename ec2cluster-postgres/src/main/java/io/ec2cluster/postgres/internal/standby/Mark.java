package io.ec2cluster.postgres.internal.standby;

import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.postgres.internal.backup.PgBackRest;
import io.ec2cluster.postgres.internal.server.Server;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The note by which a promoted standby keeps its source from taking writes. It lies in the source's
 * repository, the one place that both clusters reach. Every mark keeps a primary from starting, and
 * a final one also stops a running primary.
 *
 * @param by the standby's {@code backup.to}
 * @param timeline the least that it writes on
 * @param isFinal false while the promotion can still be refused
 * @param otherData whether the source has had a major upgrade that the standby lacks
 */
record Mark(String by, int timeline, boolean isFinal, boolean otherData) {
  private static final Pattern FORM =
      Pattern.compile("(?s)with the backups in (\\S+)\ntimeline ([0-9]{1,9})\n(.*)");

  static Optional<Mark> parse(String text) {
    Matcher found = FORM.matcher(text);
    if (!found.matches()) {
      return Optional.empty();
    }
    List<String> flags = found.group(3).lines().toList();
    return Optional.of(
        new Mark(
            found.group(1),
            Integer.parseInt(found.group(2)),
            !flags.contains(Site.PROVISIONAL),
            flags.contains(Site.OTHER_DATA)));
  }

  /** Whether a note is the mark of this cluster. */
  static boolean isOwn(Server server, String text) {
    return parse(text).filter(mark -> mark.by().equals(new PgBackRest(server).to())).isPresent();
  }

  /** Whether a note is the mark of another cluster. */
  static boolean isForeign(Server server, String text) {
    return !text.isBlank() && !isOwn(server, text);
  }

  String text() {
    return "with the backups in %s\ntimeline %d\n".formatted(by, timeline)
        + (isFinal ? "" : Site.PROVISIONAL + "\n")
        + (otherData ? Site.OTHER_DATA + "\n" : "");
  }
}
