package io.ec2cluster.e2e.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.support.AwsFixture;
import io.ec2cluster.testing.standin.MotoExtension;
import io.ec2cluster.testing.standin.MotoServer;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The history in DynamoDB, as a person turns it on and reads it. */
@Tag("ci")
@ExtendWith(MotoExtension.class)
class HistoryOnAwsIT {
  @Test
  void aClusterInRoute53GetsAHistoryThatOutlivesIt(@TempDir Path folder, MotoServer moto)
      throws IOException {
    try (AwsFixture aws = new AwsFixture(moto);
        ScriptNodes nodes = ScriptNodes.overAws(folder, aws).with(1, aws.runInstances(1).get(0))) {
      assertThat(nodes.run(1, "history").expect(2).text("message")).contains("no history is kept");
      assertThat(nodes.run(1, "histroy").expect(2).toString()).contains("history");
      nodes.configure(
          1, "cloud: aws", "cloud: aws\ncoordination: {provider: dynamodb, table: history}");
      nodes.run(1, "coordination", "create").expect(0);

      nodes.run(1, "init", "--dry-run").expect(0);
      nodes.init(1).expect(0);
      nodes.init(1).expect(0);
      nodes.run(1, "leave", "--last").expect(0);

      String shown = nodes.runWithoutMetadata(1, "history").expect(0).output();

      assertThat(shown.lines().skip(1).map(line -> line.split(" {2,}", -1)[3]))
          .containsExactly("leave --last", "init");
    }
  }
}
