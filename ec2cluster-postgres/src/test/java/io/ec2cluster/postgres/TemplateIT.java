package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.SharedKey;
import io.ec2cluster.testing.contract.GroupTemplateContract;
import io.ec2cluster.testing.standin.MotoServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The template of the documentation. */
@Tag("ci")
class TemplateIT extends GroupTemplateContract {
  TemplateIT(MotoServer moto) {
    super(moto);
  }

  @Override
  protected String engine() {
    return PostgresEngine.ID;
  }

  @Override
  protected int port() {
    return 5432;
  }

  @Override
  protected List<Integer> clientPorts() {
    return List.of(5432, 6432);
  }

  @Override
  protected Class<? extends Record> section() {
    return PostgresSettings.class;
  }

  @Override
  protected List<SharedKey> sharedKeys() {
    return new PostgresEngine().sharedKeys();
  }

  @Override
  protected void checkSection(Record section) {
    PostgresSettings settings = (PostgresSettings) section;
    assertThat(settings.dataDirectory()).as("that of the package").isEmpty();
    assertThat(settings.adoptPackageCluster()).isTrue();
    assertThat(settings.password().orElseThrow()).hasToString("ssm:/ec2cluster/maindb/password");
    assertThat(settings.hba())
        .as("with TLS, also for alternating users")
        .isNotEmpty()
        .allMatch(line -> line.startsWith("hostssl ") && line.contains(" +"));
    assertThat(settings.sslmode()).contains("require");
    assertThat(settings.users()).containsKeys("app", "admin");
    assertThat(settings.settings()).containsKeys("shared_buffers", "shared_preload_libraries");
    assertThat(settings.pooler()).isFalse();
  }

  @Test
  void anAuthorityLeavesTheVerificationToTheProgram(@TempDir Path directory)
      throws IOException, InterruptedException {
    PostgresSettings settings =
        (PostgresSettings) sectionWith(Map.of("Certificates", "yes"), directory);

    assertThat(settings.sslmode()).isEmpty();
    assertThat(settings.foreignSslmode()).contains("require");
  }

  @Test
  void poolerComesOnRequest(@TempDir Path directory) throws IOException, InterruptedException {
    PostgresSettings settings = (PostgresSettings) sectionWith(Map.of("Pooler", "yes"), directory);

    assertThat(settings.pooler()).isTrue();
  }
}
