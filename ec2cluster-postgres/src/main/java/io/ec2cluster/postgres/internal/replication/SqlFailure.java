package io.ec2cluster.postgres.internal.replication;

import com.google.common.base.Strings;
import com.google.common.base.Throwables;
import com.google.common.collect.ImmutableSet;
import io.ec2cluster.spi.Reply;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.SSLException;

/**
 * What a failed connection says about the server. An error with an SQL state of its own comes from
 * a live server, whatever the error is about. The states are from the documentation, "PostgreSQL
 * Error Codes", and the driver's {@code PSQLState}.
 */
final class SqlFailure {
  /** The states when nobody listens or no answer comes in time. */
  private static final Set<String> SILENT = ImmutableSet.of("", "08000", "08001", "08003", "08006");

  private SqlFailure() {}

  /** Whether the failure came from a live server. */
  static boolean isRefusal(SQLException failure) {
    return !SILENT.contains(Strings.nullToEmpty(failure.getSQLState())) || isOfTls(failure);
  }

  /** Whether the handshake has failed, or the server has declined TLS (08004). */
  static boolean isOfTls(SQLException failure) {
    return "08004".equals(failure.getSQLState())
        || Throwables.getCausalChain(failure).stream().anyMatch(SSLException.class::isInstance);
  }

  /** The reply of a server that gave no answer: a refusal or silence. */
  static <T> Reply<T> reply(SQLException failure, String who) {
    return isRefusal(failure)
        ? new Reply.Refusal<>(
            who + " runs, but refuses the request: " + failure.getMessage() + advice(failure))
        : new Reply.Silence<>("asking " + who + " failed: " + cause(failure));
  }

  /** What the network has said, without the driver's advice on host names and the postmaster. */
  static String cause(SQLException failure) {
    Throwable root = Throwables.getRootCause(failure);
    boolean network = root instanceof SocketException || root instanceof SocketTimeoutException;
    return Objects.requireNonNullElse(
        network ? root.getMessage() : null, String.valueOf(failure.getMessage()));
  }

  private static String advice(SQLException failure) {
    // Class 28: invalid authorization.
    return Strings.nullToEmpty(failure.getSQLState()).startsWith("28")
        ? "; expected the same postgres.password-file on every node, and replication-from with this"
            + " node's address"
        : "";
  }
}
