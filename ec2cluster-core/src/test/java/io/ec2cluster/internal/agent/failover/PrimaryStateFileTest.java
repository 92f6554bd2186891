package io.ec2cluster.internal.agent.failover;

import static io.ec2cluster.internal.agent.rules.MadeUpRecords.publishedBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.primary.failover.MadeUpHeartbeats;
import io.ec2cluster.internal.primary.failover.PrimaryState;
import io.ec2cluster.spi.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrimaryStateFileTest {
  private static final PrimaryState.Saved STATE =
      new PrimaryState.Saved(
          publishedBy("i-1", 3).rewritten("armed", OptionalLong.of(7)),
          MadeUpHeartbeats.of("i-1", 2, "i-2", "i-3"),
          Set.of(
              new PrimaryState.Electorate(Set.of("i-2", "i-3"), true),
              new PrimaryState.Electorate(Set.of(), false)),
          new PrimaryState.Told(Set.of("i-2", "i-3"), 2, true));
  private static final PrimaryStateFile.Content CONTENT =
      PrimaryStateFile.Content.of(
          STATE, List.of("0012", "1e5"), List.of(new Member("i-2", "10.0.0.2", 5432)));

  @Test
  void theNextAgentReadsWhatWasSaved(@TempDir Path folder) {
    new PrimaryStateFile(folder.resolve("state")).write(CONTENT);

    assertThat(new PrimaryStateFile(folder.resolve("state")).read())
        .contains(CONTENT)
        .map(PrimaryStateFile.Content::state)
        .contains(STATE);
  }

  @Test
  void theSameStateIsWrittenAgainOnlyIfTheFileIsGone(@TempDir Path folder) throws IOException {
    Path path = folder.resolve("state");
    PrimaryStateFile file = new PrimaryStateFile(path);
    file.write(CONTENT);
    Files.setLastModifiedTime(path, FileTime.fromMillis(0));

    file.write(PrimaryStateFile.Content.of(STATE, CONTENT.nonces(), CONTENT.members()));
    assertThat(Files.getLastModifiedTime(path).toMillis()).isZero();

    file.delete();
    file.write(CONTENT);
    assertThat(file.read()).contains(CONTENT);
  }

  @Test
  void theFileOfAnEarlierVersionSaysNothingAboutTheCommits(@TempDir Path folder)
      throws IOException {
    Path path = folder.resolve("state");
    new PrimaryStateFile(path).write(CONTENT);
    Files.writeString(path, Files.readString(path).replace("\"told\"", "\"unknown\""));

    assertThat(new PrimaryStateFile(path).read())
        .map(content -> content.state().told())
        .contains(PrimaryState.Told.NOTHING);
  }

  @Test
  void aFailedWriteLeavesNoOlderState(@TempDir Path folder) throws IOException {
    PrimaryStateFile file = new PrimaryStateFile(folder.resolve("state"));
    file.write(CONTENT);
    Files.createDirectories(folder.resolve(".state.new/in-the-way"));

    file.write(PrimaryStateFile.Content.of(STATE, List.of("later"), List.of()));

    assertThat(file.read()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{}", "{\"record\":"})
  void aDamagedFileCountsAsNone(String text, @TempDir Path folder) throws IOException {
    assertThat(new PrimaryStateFile(Files.writeString(folder.resolve("state"), text)).read())
        .isEmpty();
  }
}
