package io.ec2cluster.hosts;

import io.ec2cluster.internal.os.file.FileAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;

/**
 * The archive of classes, made once for all hosts. The package makes it at the lowest priority, so
 * on shared processors it is seldom finished, and every command would start slowly.
 */
final class ClassArchive {
  private static final Path CACHE = Path.of("target", "class-archives");

  /** An archive fits one Java, and one jar with its time. */
  private static final String KEY =
      """
      cd /usr/share/ec2cluster
      key=$(cat ec2cluster.jar /usr/lib/jvm/java-25*/release | md5sum | cut -c -32)
      """;

  /**
   * Ends the package's own run, whose folder would keep the launcher from making an archive. That
   * run may not have got as far as the launcher, so it is known by its session, which it leads.
   */
  private static final String END_PACKAGES_RUN =
      """
      touch -d @1 ec2cluster.jar
      leader='^(setsid )?sh -c echo 19 |^(nice -n 19|/bin/sh) /usr/bin/ec2cluster$'
      for pid in $(pgrep -f "$leader|cli[.]Rehearsal"); do
        kill -KILL "$pid" "-$pid" 2>/dev/null || true
      done
      rm -rf *.making
      """;

  /** A process has no command line for a moment when it starts a program, so one look can fail. */
  private static final String MAKE =
      KEY
          + "for attempt in 1 2 3; do\n"
          + END_PACKAGES_RUN
          + """
          EC2CLUSTER_ARCHIVE=make ec2cluster
          [ ! -e *-1-*.jsa ] || break
          done
          tar -cf /srv/archive.tar *-1-*.jsa
          """;

  /** If this host has the archive for its jar. */
  private static final String UNPACK =
      KEY
          + "[ -e \"/srv/$key.tar\" ] || exit 0\n"
          + END_PACKAGES_RUN
          + """
          tar -xf "/srv/$key.tar" -C /srv; rm "/srv/$key.tar"; mv /srv/ec2cluster-*.jsa .
          """;

  /** Before the agent starts, which serves no commands once its jar has another time. */
  private static final String DATE =
      """
      [ -e /usr/share/ec2cluster/ec2cluster.jar ] || exit 0
      [ -e /srv/dated ] || touch -d @1 /srv/dated /usr/share/ec2cluster/ec2cluster.jar
      """;

  private ClassArchive() {}

  /** Lets a host have it as soon as apt has installed ec2cluster, if the cache has one. */
  static void offer(Host host) {
    Optional<Path> last = lastUsed();
    last.ifPresent(cached -> host.upload(cached, "/srv/" + cached.getFileName()));
    host.write("/srv/unpack-archive", DATE + (last.isPresent() ? UNPACK : ""));
    host.write(
        "/etc/apt/apt.conf.d/99archive", "DPkg::Post-Invoke { \"sh /srv/unpack-archive\"; };\n");
  }

  /** For a host that has ec2cluster. */
  static void install(Host host) {
    Path cached = CACHE.resolve(host.run(KEY + "echo $key") + ".tar");
    if (!Files.exists(cached)) {
      host.run(MAKE);
      host.download("/srv/archive.tar", cached);
    } else if (!host.attempt("test -s /usr/share/ec2cluster/*-1-*.jsa").succeeded()) {
      host.upload(cached, "/srv/" + cached.getFileName());
      host.run(UNPACK);
    }
    Shell.run("touch \"$1\"", cached);
  }

  /** The archive that any process has used last. A host ignores one that does not fit its jar. */
  private static Optional<Path> lastUsed() {
    return FileAccess.listIfPresent(CACHE, "*.tar").stream()
        .max(Comparator.comparingLong(file -> file.toFile().lastModified()));
  }
}
