package io.ec2cluster.hosts;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The archive of classes, made once for all hosts. The package makes it at the lowest priority, so
 * on shared processors it is seldom finished, and every command would start slowly.
 */
final class ClassArchive {
  private static final Path CACHE = Path.of("target", "class-archives");
  private static final String FOLDER = "/usr/share/ec2cluster/";

  private ClassArchive() {}

  /** For a host that has ec2cluster. An archive fits one Java, and one jar with its time. */
  static void install(Host host) {
    String key =
        host.run(
            """
      cd %s
      touch -d @1 ec2cluster.jar
      cat ec2cluster.jar /usr/lib/jvm/default-java/release | md5sum | cut -c -32
      """
                .formatted(FOLDER));
    Path cached = CACHE.resolve(key + ".tar");
    if (Files.exists(cached)) {
      host.upload(cached, "/srv/archive.tar");
      host.run(
          "cd /srv; tar -xf archive.tar; mv ec2cluster-*.jsa %s; rm archive.tar".formatted(FOLDER));
    } else {
      host.run(
          "EC2CLUSTER_ARCHIVE=make ec2cluster; cd %s; tar -cf /srv/archive.tar *-1-*.jsa"
              .formatted(FOLDER));
      host.download("/srv/archive.tar", cached);
    }
  }
}
