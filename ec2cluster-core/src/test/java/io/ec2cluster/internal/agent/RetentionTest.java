package io.ec2cluster.internal.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.config.NoSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code data prune}, the task that applies {@code agent.retention}. */
class RetentionTest {
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final Path folder;
  private final TwoNodes nodes;

  RetentionTest(@TempDir Path folder) {
    this.folder = folder;
    this.nodes = new TwoNodes(folder, FailoverPolicy.OFF);
  }

  @Test
  void whatIsOlderIsDeleted() throws IOException {
    Path old = kept("data", Duration.ofDays(8));
    List<Path> young = List.of(kept("data", Duration.ofDays(6)), kept("data", Duration.ofDays(1)));
    Path renamed = Files.createDirectory(folder.resolve("data.ec2cluster-old-for-the-audit"));
    nodes.first.keptAside.add(renamed);

    prune(Optional.of(Duration.ofDays(7)));

    assertThat(old).doesNotExist();
    assertThat(young).allMatch(Files::exists);
    assertThat(renamed).exists();
  }

  @Test
  void allFilesOfTheNewestCopyStayHoweverOld() throws IOException {
    Path older = kept("dump.rdb", Duration.ofDays(400));
    List<Path> newest =
        List.of(
            kept("dump.rdb", Duration.ofDays(300).plusSeconds(1)),
            kept("appendonlydir", Duration.ofDays(300)));

    prune(Optional.of(Duration.ZERO));

    assertThat(older).doesNotExist();
    assertThat(newest).allMatch(Files::exists);
  }

  @Test
  void withoutTheSettingNothingIsDeleted() throws IOException {
    Path old = kept("data", Duration.ofDays(400));
    kept("data", Duration.ofDays(1));

    Report report = prune(Optional.empty());

    assertThat(report.outcome()).isEqualTo(Outcome.BAD_USAGE);
    assertThat(report.message()).contains("agent.retention");
    assertThat(old).exists();
  }

  private Report prune(Optional<Duration> retention) {
    nodes.retention = retention;
    return nodes.report(1, "data prune", new NoSettings());
  }

  private Path kept(String name, Duration age) throws IOException {
    Path path =
        folder.resolve(name + ".ec2cluster-old-" + STAMP.format(nodes.time.now().minus(age)));
    Files.writeString(Files.createDirectory(path).resolve("file"), "data");
    nodes.first.keptAside.add(path);
    return path;
  }
}
