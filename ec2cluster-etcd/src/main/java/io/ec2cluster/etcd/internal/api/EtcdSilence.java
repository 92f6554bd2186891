package io.ec2cluster.etcd.internal.api;

import com.google.common.base.Throwables;
import io.ec2cluster.EnvironmentException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpTimeoutException;
import java.util.List;

/** etcd did not answer, or not in a readable form. Whether it acted is not known. */
public final class EtcdSilence extends EnvironmentException {
  private static final long serialVersionUID = 1L;

  /** The causes if nobody listens or no answer comes in time. */
  private static final List<Class<? extends Exception>> NOBODY =
      List.of(
          ConnectException.class,
          HttpTimeoutException.class,
          SocketTimeoutException.class,
          NoRouteToHostException.class,
          UnknownHostException.class);

  public EtcdSilence(URI member, String call, String reason) {
    super("etcd at %s did not answer to '%s': %s".formatted(member, call, reason));
  }

  public EtcdSilence(URI member, String call, Exception cause) {
    super(
        "etcd at %s did not answer to '%s': %s %s"
            .formatted(member, call, cause.getClass().getSimpleName(), cause.getMessage()),
        cause);
  }

  /**
   * Whether a live process caused the failure. That is so for a page that is not etcd's, for a
   * failed TLS handshake and for a closed connection.
   */
  public boolean provesLife() {
    return getCause() != null
        && Throwables.getCausalChain(this).stream()
            .noneMatch(cause -> NOBODY.stream().anyMatch(kind -> kind.isInstance(cause)));
  }
}
