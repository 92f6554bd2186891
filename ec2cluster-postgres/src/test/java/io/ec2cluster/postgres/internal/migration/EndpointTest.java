package io.ec2cluster.postgres.internal.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.UsageException;
import io.ec2cluster.config.Secret;
import io.ec2cluster.testing.standin.TestSecrets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointTest {
  @Test
  void urlIsWrittenAsItIsRead() {
    Endpoint endpoint =
        Endpoint.parse(
            "postgres://b%C3%B6%3As%40s@[::1]/postgres?sslrootcert=/a%20b+c&sslmode=verify-full",
            Optional.of(Secret.of(TestSecrets.MARK)));

    assertThat(endpoint.user()).isEqualTo("bö:s@s");
    assertThat(endpoint.url("a/b"))
        .isEqualTo(
            "postgresql://b%C3%B6%3As%40s@[::1]:5432/a%2Fb?sslmode=verify-full&sslrootcert=%2Fa%20b%2Bc");
    assertThat(Endpoint.parse(endpoint.url(""), endpoint.password())).isEqualTo(endpoint);
  }

  @Test
  void hostMayHaveAnUnderscore() {
    assertThat(Endpoint.parse("postgresql://a+b%40corp@old_db:5544/shop", Optional.empty()))
        .isEqualTo(new Endpoint("old_db", 5544, "a+b@corp", Optional.empty(), Map.of()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "maindb",
        "postgresql://host",
        "postgresql://me:SECRET@host",
        "postgresql://me:SECRET @host",
        "postgresql://me@host?password=SECRET",
        "postgresql://me@host?sslmode=SECRET",
        "postgresql://me@one,two",
        "postgresql://me@host:99999"
      })
  void wrongUrlIsRefusedWithoutBeingRepeated(String url) {
    assertThatThrownBy(
            () -> Endpoint.parse(url.replace("SECRET", TestSecrets.MARK), Optional.empty()))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("expected postgresql://USER@HOST:PORT")
        .hasMessageNotContaining(TestSecrets.MARK)
        .hasNoCause();
  }

  @Test
  void urlMayNameADatabase() {
    assertThat(Endpoint.findDatabase("postgresql://me@host/a%20b+c?sslmode=require"))
        .contains("a b+c");
    assertThat(
            List.of(
                "maindb:8008",
                "postgresql://me@host",
                "postgresql://me@host/",
                "postgresql://me@host/postgres"))
        .allMatch(from -> Endpoint.findDatabase(from).isEmpty());
  }
}
