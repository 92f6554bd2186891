package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.postgres.internal.jdbc.SpringDriverName;
import io.ec2cluster.testing.LoopbackPorts;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** The JDBC driver without a cluster. */
@Timeout(20)
class DriverTest {
  private final String nobody = "127.0.0.1:" + LoopbackPorts.free();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "postgres://localhost/app?password=hush | begins with 'jdbc:ec2cluster:postgres://': expected",
        "postgresql:/localhost/app?password=hush | begins with 'jdbc:ec2cluster:postgresql:/'",
        "postgresql://localhost/app/?password=hush | found a further /",
        "postgresql://localhost?password=hush | found no /DATABASE",
        "postgresql://app:hush@localhost/app | user and password as parameters",
        "postgresql://localhost:80o8/app?password=hush | found 'localhost:80o8'",
        "postgresql://localhost/app?targetServerType=replica | found targetServerType=replica",
        "postgresql://localhost/app?loginTimeout=5s | found loginTimeout=5s",
        "postgresql://localhost/app?password=hush% | %25"
      })
  void aWrongUrlIsNamedWithoutItsPassword(String rest, String message) {
    assertThatThrownBy(() -> DriverManager.getConnection("jdbc:ec2cluster:" + rest))
        .isInstanceOf(SQLException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("hush");
  }

  @Test
  void otherUrlsAreLeftToOtherDrivers() throws SQLException {
    assertThat(new Driver().connect("jdbc:postgresql://" + nobody + "/app", new Properties()))
        .isNull();
  }

  @Test
  void withoutAgentsItSaysWhereItHasAsked() {
    String url = "jdbc:ec2cluster:postgresql://" + nobody + "/app?loginTimeout=0.3";

    assertThatThrownBy(() -> DriverManager.getConnection(url))
        .hasMessageContainingAll("login timeout of 0.3 s", nobody, "ClientsReachAgents")
        .hasFieldOrPropertyWithValue("SQLState", "08001");
  }

  @Test
  void anInterruptEndsTheWait() {
    Thread.currentThread().interrupt();

    assertThatThrownBy(
            () -> DriverManager.getConnection("jdbc:ec2cluster:postgresql://" + nobody + "/app"))
        .hasMessageContaining("interrupted");
    assertThat(Thread.interrupted()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "jdbc:ec2cluster:postgresql://a/app, io.ec2cluster.postgres.Driver",
    "jdbc:postgresql://a/app, none",
    "${MISSING}, none"
  })
  void springBootIsToldOfTheDriverOnlyForItsUrls(String url, String driver) {
    try (GenericApplicationContext context = new GenericApplicationContext()) {
      new SpringDriverName().initialize(context);
      context
          .getEnvironment()
          .getPropertySources()
          .addFirst(new MapPropertySource("own", Map.of("spring.datasource.url", url)));

      assertThat(
              context.getEnvironment().getProperty("spring.datasource.driver-class-name", "none"))
          .isEqualTo(driver);
    }
  }
}
