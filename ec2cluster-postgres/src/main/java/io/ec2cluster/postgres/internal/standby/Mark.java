package io.ec2cluster.postgres.internal.standby;

import io.ec2cluster.postgres.internal.backup.PgBackRest;
import io.ec2cluster.postgres.internal.server.Server;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The note by which a promoted standby keeps its source from taking writes. It lies in the source's
 * repository, the one place that both clusters reach.
 *
 * @param by the standby's {@code backup.to}
 * @param timeline the least that it writes on
 */
record Mark(String by, int timeline) {
  private static final Pattern FORM =
      Pattern.compile("(?s)with the backups in (\\S+)\ntimeline ([0-9]{1,9})\n.*");

  static Optional<Mark> parse(String text) {
    Matcher found = FORM.matcher(text);
    return found.matches()
        ? Optional.of(new Mark(found.group(1), Integer.parseInt(found.group(2))))
        : Optional.empty();
  }

  /** Whether a note is the mark of this cluster. */
  static boolean isOwn(Server server, String text) {
    return parse(text).filter(mark -> mark.by().equals(new PgBackRest(server).to())).isPresent();
  }

  String text() {
    return "with the backups in %s\ntimeline %d\n".formatted(by, timeline);
  }
}
