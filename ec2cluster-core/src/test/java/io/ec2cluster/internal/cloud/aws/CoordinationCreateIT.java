package io.ec2cluster.internal.cloud.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.aws.DynamoDbLocal;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.Coordination;
import io.ec2cluster.config.ClusterSettings.CoordinationProvider;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.spi.EngineCatalog;
import io.ec2cluster.spi.EngineModule;
import io.ec2cluster.testing.standin.SettingsCopies;
import io.ec2cluster.testing.standin.TestSettings;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code coordination create}, as an engine that coordinates has it, over DynamoDB Local. */
@Tag("ci")
class CoordinationCreateIT {
  private static final DynamoDbLocal DYNAMO_DB = DynamoDbLocal.start();
  private static final RecordKey KEY = RecordKey.of("some", "record");

  @AfterAll
  static void stop() {
    DYNAMO_DB.close();
  }

  @Test
  void tableIsMadeOnceAndADryRunMakesNone() {
    Coordination settings = new Coordination(Optional.empty(), "made-here", Optional.empty());

    Report dry = create(settings, true);
    assertThat(dry.outcome()).isEqualTo(Outcome.DONE);
    assertThat(DYNAMO_DB.table("made-here").isReady()).isFalse();
    Report made = create(settings, false);
    Report again = create(settings, false);

    assertThat(made.message()).startsWith("done");
    assertThat(again.message()).startsWith("already so");
    assertThat(again.notes()).isEmpty();
    assertThat(DYNAMO_DB.table("made-here").read(KEY)).isEmpty();
  }

  @Test
  void withTxtRecordsThereIsNoTable() {
    Report report =
        create(
            new Coordination(
                Optional.of(CoordinationProvider.ROUTE53),
                "not-made",
                Optional.of("_ec2cluster.example.com")),
            false);

    assertThat(report.outcome()).isEqualTo(Outcome.DONE);
    assertThat(DYNAMO_DB.table("not-made").isReady()).isFalse();
  }

  @Test
  void globalTableIsAWarning() {
    try (ScriptedEndpoint endpoint = ScriptedEndpoint.start()) {
      endpoint.success(
          """
          {"Table": {"TableStatus": "ACTIVE",
            "KeySchema": [{"AttributeName": "key", "KeyType": "HASH"}],
            "AttributeDefinitions": [{"AttributeName": "key", "AttributeType": "S"}],
            "Replicas": [{"RegionName": "eu-west-1"}, {"RegionName": "us-east-2"}]}}
          """);
      Coordination settings = new Coordination(Optional.empty(), "wide", Optional.empty());

      for (boolean dryRun : new boolean[] {true, false}) {
        Report report = create(settings, dryRun, endpoint.environment());

        assertThat(report.outcome()).isEqualTo(Outcome.DONE);
        assertThat(report.notes())
            .singleElement()
            .asString()
            .contains(
                "warning: the DynamoDB table wide is a global table, replicated to us-east-2.");
      }
    }
  }

  private static Report create(Coordination coordination, boolean dryRun) {
    return create(coordination, dryRun, DYNAMO_DB.environment());
  }

  private static Report create(
      Coordination coordination, boolean dryRun, Map<String, String> environment) {
    ClusterSettings settings =
        SettingsCopies.with(TestSettings.onAws(), "coordination", coordination);
    try (Ec2Cluster cluster =
        Ec2Cluster.builder()
            .catalog(EngineCatalog.of(new Coordinating()))
            .settings(settings)
            .environment(environment)
            .build()) {
      return cluster.run("coordinating", "coordination create", new NoSettings(), dryRun);
    }
  }

  private static final class Coordinating implements EngineModule {
    @Override
    public String id() {
      return "coordinating";
    }

    @Override
    public String summary() {
      return "an engine that coordinates";
    }

    @Override
    public boolean coordinates() {
      return true;
    }
  }
}
