package io.ec2cluster.postgres.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.spi.Reply;
import java.net.ConnectException;
import java.sql.SQLException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whether a server that gave no answer lives. */
class SqlFailureTest {
  /** Too many connections, a wrong password, no line, starting, shutting down, no TLS, no right. */
  @ParameterizedTest
  @ValueSource(strings = {"53300", "28P01", "28000", "57P03", "57P01", "08004", "42501", "XX000"})
  void anyErrorOfAServerProvesThatItLives(String state) {
    Reply<String> reply = SqlFailure.reply(new SQLException("no", state), "i-2");

    assertThat(reply.isAlive()).isTrue();
    assertThat(reply).isInstanceOf(Reply.Refusal.class);
  }

  @ParameterizedTest
  @CsvSource({"08001", "08006", "''"})
  void nothingThatCameBackProvesNothing(String state) {
    assertThat(SqlFailure.reply(new SQLException("no", state), "i-2").isAlive()).isFalse();
  }

  @Test
  void silenceIsReportedWithoutTheDriversAdvice() {
    SQLException failure =
        new SQLException(
            "Connection to 10.0.0.2:5432 refused. Check that the hostname and port are correct",
            "08001",
            new ConnectException("Connection refused"));

    assertThat(SqlFailure.reply(failure, "i-2"))
        .isEqualTo(new Reply.Silence<>("asking i-2 failed: Connection refused"));
  }

  @Test
  void serverThatAbortsTheHandshakeIsAlive() {
    SQLException failure =
        new SQLException("SSL error", "08006", new SSLHandshakeException("bad certificate"));

    assertThat(SqlFailure.isRefusal(failure)).isTrue();
  }
}
