package io.ec2cluster.etcd.internal.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.etcd.internal.commands.MembersReport.Row;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StatusQueryTest {
  @Test
  void aMemberThatAnswersWithoutALeaderIsNotSaidToBeDown() {
    assertThat(StatusQuery.silence(silent(Optional.of("3.5.21"))))
        .contains("answers, but has no leader");
    assertThat(StatusQuery.silence(silent(Optional.empty()))).contains("does not answer");
  }

  private static Row silent(Optional<String> version) {
    return new Row(
        "i-1",
        "a1",
        List.of(),
        List.of(),
        Row.State.SILENT,
        true,
        version,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        List.of());
  }
}
