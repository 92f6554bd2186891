package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Other major versions than the installed one, from conda-forge. They are fetched once. */
public enum CondaPostgres {
  /** Earlier than any that a supported distribution has, so the installed one is its successor. */
  EARLIER("14.23"),

  /** Keeps logical slots in an upgrade to {@link #LATEST}. */
  RECENT("17.10"),
  LATEST("18.6");

  private final String release;

  CondaPostgres(String release) {
    this.release = release;
  }

  public String version() {
    return release.substring(0, release.indexOf('.'));
  }

  /** Not in the user's cache, which the server's user may be unable to enter. */
  public Path bin() {
    Path prefix =
        Path.of(
            "/var/tmp",
            "ec2cluster-%s-postgresql-%s".formatted(System.getProperty("user.name"), release));
    Path complete = prefix.resolve("complete");
    try {
      if (!Files.exists(complete)) {
        Process fetch =
            new ProcessBuilder(
                    "micromamba",
                    "create",
                    "--quiet",
                    "--yes",
                    "--prefix",
                    prefix.toString(),
                    "--override-channels",
                    "--channel",
                    "conda-forge",
                    "postgresql=" + release)
                .redirectErrorStream(true)
                .start();
        String said = new String(fetch.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(fetch.onExit().join().exitValue()).as(said).isZero();
        Files.writeString(complete, "");
      }
      return prefix.resolve("bin");
    } catch (IOException failure) {
      throw new AssertionError("PostgreSQL " + release + " needs micromamba on the PATH", failure);
    }
  }
}
