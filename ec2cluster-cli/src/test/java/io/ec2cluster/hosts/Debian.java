package io.ec2cluster.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import java.nio.file.Path;
import java.time.Duration;

/** The releases that hosts can boot. */
enum Debian {
  BOOKWORM(12, 15),
  TRIXIE(13, 17);

  /** What {@code -Dec2cluster.test.debian} has chosen: 12, or by default 13. */
  static final Debian CHOSEN =
      Integer.getInteger("ec2cluster.test.debian", 13) == 12 ? BOOKWORM : TRIXIE;

  /** Its major version of Postgres. */
  final int postgres;

  private final int release;

  Debian(int release, int postgres) {
    this.release = release;
    this.postgres = postgres;
  }

  /** The root that hosts start from. It is made once for each recipe, in the user's cache. */
  Path image() {
    String recipe = Shell.resource("image.sh");
    String hash = Hashing.sha256().hashString(recipe, UTF_8).toString().substring(0, 12);
    String cache =
        System.getenv().getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache");
    Path image = Path.of(cache, "ec2cluster", "hosts-" + release + "-" + hash);
    Shell.attempt(Shell.script(recipe, image, release), Duration.ofMinutes(20)).orFail("image.sh");
    return image;
  }
}
