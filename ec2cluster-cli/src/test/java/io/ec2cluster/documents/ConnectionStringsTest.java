package io.ec2cluster.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.clients.Client;
import io.ec2cluster.postgres.PostgresEngine;
import io.ec2cluster.testing.FakeOperationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Only the recipes are run through failovers, so the stacks have to print the same strings. */
class ConnectionStringsTest {
  private static final Pattern URL = Pattern.compile("\"([a-z0-9:]*postgresql://[^\"]*)\"");

  @ParameterizedTest
  @EnumSource(names = {"PSYCOPG", "PGX", "PGJDBC", "OUR_DRIVER"})
  void theStacksPrintTheStringOfTheRecipe(Client client) throws IOException {
    String url = urlOf(client);

    assertThat(read("cloudformation/postgres.yaml").replace("${More}", ""))
        .contains('"' + url.replace("maindb.example.com", "${Domain}") + '"');
    String module = read("terraform/outputs.tf");
    Matcher common = URL.matcher(module);
    assertThat(common.find()).isTrue();
    assertThat(module.replace("${local.url}", common.group(1)))
        .contains('"' + url.replaceFirst("primary\\.maindb[^/]*", "\\${local.hosts}") + '"');
  }

  @ParameterizedTest
  @EnumSource(names = {"PSYCOPG", "PGX", "PGJDBC", "OUR_DRIVER"})
  void soDoesThePageOfAClusterWithoutCertificates(Client client) throws IOException {
    FakeOperationContext context = FakeOperationContext.builder().cluster("maindb").build();
    List<String> members =
        Stream.of(1, 2, 3).map(number -> "node" + number + ".maindb.example.com").toList();

    assertThat(new PostgresEngine().listConnectionStrings(context, members, 5432))
        .containsValue(
            urlOf(client)
                .replace("app@", "USER@")
                .replace("/app", "/DATABASE")
                .replaceFirst("sslmode=require&|\\?sslmode=require$", ""));
  }

  private static String urlOf(Client client) throws IOException {
    return URL.matcher(client.recipe()).results().findFirst().orElseThrow().group(1);
  }

  private static String read(String file) throws IOException {
    return Files.readString(Path.of("deploy", file));
  }
}
