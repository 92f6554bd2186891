package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.host.Machine;
import io.ec2cluster.postgres.internal.connection.TlsOptions;
import io.ec2cluster.postgres.internal.format.PostgresLayout;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.TlsPolicy;
import io.ec2cluster.testing.FakeOperationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which connections of a node with {@code certificates} verify the server. */
class TlsPolicyTest {
  private final Path folder;
  private final Path authority;

  TlsPolicyTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    this.authority =
        Files.createFile(
            Files.createDirectory(folder.resolve("data.ec2cluster-tls")).resolve("authority.pem"));
  }

  @Test
  void membersAreVerifiedOnceThatHasBegun() throws IOException {
    Server server = server("");
    TlsPolicy policy = new TlsPolicy(server);
    assertThat(server.tls()).isEqualTo(TlsOptions.DEFAULT);
    assertThat(policy.whyUnverified()).get().asString().contains("reload");

    policy.begin();

    assertThat(server.address("10.0.0.2", 5432).sslmode()).contains("verify-ca");
    assertThat(server.address("10.0.0.2", 5432).sslrootcert()).contains(authority);
    assertThat(policy.whyUnverified()).isEmpty();
  }

  @Test
  void aWeakerSslmodeCountsAndIsNamed() throws IOException {
    Server server = server("sslmode: require");
    new TlsPolicy(server).begin();

    assertThat(server.tls().parameters()).isEqualTo(Map.of("sslmode", "require"));
    assertThat(new TlsPolicy(server).whyUnverified())
        .get()
        .asString()
        .contains("remove postgres.sslmode");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                                                         | {}
          sslmode: require                                           | {sslmode=require}
          foreign-sslmode: require                                   | {sslmode=require}
          foreign-sslrootcert: /a.pem                                | {sslmode=verify-ca, sslrootcert=/a.pem}
          foreign-sslrootcert: /a.pem, foreign-sslmode: verify-full  | {sslmode=verify-full, sslrootcert=/a.pem}
          """)
  void anotherClusterIsNotHeldToThisOnesAuthority(String section, String parameters)
      throws IOException {
    Server server = server(section);
    new TlsPolicy(server).begin();

    assertThat(server.towardsOtherCluster().tls().parameters()).hasToString(parameters);
  }

  private Server server(String section) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("config.yaml"),
            "certificates: {authority: 'secretsmanager:a'}\npostgres: {%s}\n".formatted(section));
    Configuration read =
        Configuration.load(
            Optional.of(file),
            ConfigurationScope.of(Map.of(), Map.of("postgres", PostgresSettings.class)));
    Path data = folder.resolve("data");
    return new Server(
        FakeOperationContext.builder().cluster("maindb").settings(read.cluster()).build(),
        read.section("postgres", PostgresSettings.class),
        new Machine(folder, List.of(), "postgres", false),
        new PostgresLayout(
            15, folder, data, data, Optional.empty(), "postgres", 5432, folder.resolve("log")));
  }
}
