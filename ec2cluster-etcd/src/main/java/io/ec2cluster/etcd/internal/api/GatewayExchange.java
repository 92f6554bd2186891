package io.ec2cluster.etcd.internal.api;

import com.google.common.base.Throwables;
import com.google.common.primitives.Ints;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.etcd.internal.http.SingleRequest;
import io.ec2cluster.internal.os.text.JsonTree;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/**
 * Calls to one member's gateway. Logs in if etcd requires it, and distinguishes a refusal from
 * silence. A read is repeated once if its answer was cut off; a change never is.
 */
final class GatewayExchange {
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);
  private static final int OK = 200;
  private static final int UNAUTHORIZED = 401;
  private static final int MAX_MESSAGE_LENGTH = 1000;
  private static final HttpResponse.BodyHandler<String> TEXT =
      HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8);

  private final GatewayLink link;
  private final GatewayLogin login;
  private final Time time;
  private final URI member;

  GatewayExchange(GatewayLink link, GatewayLogin login, Time time, URI member) {
    this.link = link;
    this.login = login;
    this.time = time;
    this.member = member;
  }

  URI member() {
    return member;
  }

  JsonTree ask(GatewayCall call) throws InterruptedException {
    try {
      return send(call);
    } catch (EtcdSilence silence) {
      // Nobody listens there, or the call has waited long enough. Asking again at once would only
      // cost time.
      boolean inVain =
          silence.getCause() instanceof ConnectException
              || silence.getCause() instanceof HttpTimeoutException;
      if (!call.reads() || inVain) {
        throw silence;
      }
    }
    time.sleep(RETRY_DELAY);
    return send(call);
  }

  /** Like {@link #ask}, but a read that gets no answer is not repeated. */
  JsonTree send(GatewayCall call) throws InterruptedException {
    Optional<String> token = login.token();
    try {
      return sendOrLogIn(token, call);
    } catch (EnvironmentException failed) {
      login.onFailed(token, failed);
      throw failed;
    }
  }

  /** etcd does nothing for a request without a valid login. So even a change may be sent again. */
  private JsonTree sendOrLogIn(Optional<String> token, GatewayCall call)
      throws InterruptedException {
    try {
      return sendAs(token, call);
    } catch (EtcdRefusal unknown) {
      if (!unknown.asksForLogin()) {
        throw unknown;
      }
      if (!call.needsOthers() && reportsNoLeader()) {
        throw new EtcdSilence(member, call.path(), "it knows no leader, so nobody can log in");
      }
      Optional<String> fresh = login.renew(token, this::authenticate);
      if (fresh.isEmpty()) {
        login.reportOnce(String.valueOf(unknown.getMessage()));
        throw unknown;
      }
      return sendAs(fresh, call);
    }
  }

  /** Without a leader, a login would only wait for its time-out. */
  private boolean reportsNoLeader() throws InterruptedException {
    try {
      return login.userName().isPresent() && metrics().contains("\netcd_server_has_leader 0\n");
    } catch (EtcdSilence unknown) {
      return false;
    }
  }

  private String authenticate(GatewayLogin.User user) throws InterruptedException {
    GatewayCall call = GatewayCall.authenticate(user.name(), user.password().reveal());
    try {
      return sendOnce(Optional.empty(), call)
          .at("token")
          .scalar()
          .orElseThrow(() -> new EtcdSilence(member, call.path(), "the answer holds no token"));
    } catch (EtcdRefusal denied) {
      if (!GatewayLogin.isOfLearner(denied)) {
        login.reportOnce(String.valueOf(denied.getMessage()));
      }
      throw denied;
    }
  }

  private JsonTree sendAs(Optional<String> token, GatewayCall call) throws InterruptedException {
    try {
      JsonTree answer = sendOnce(token, call);
      if (call.needsUser()) {
        login.onAnswered(token);
      }
      return answer;
    } catch (EtcdRefusal refused) {
      if (refused.lacksRight()) {
        login.reportOnce(String.valueOf(refused.getMessage()));
      }
      throw refused;
    }
  }

  /**
   * Sends a call once, with the present token, and returns the answer as a stream.
   *
   * @return a stream that the caller must close
   */
  InputStream stream(GatewayCall call) throws InterruptedException {
    if (!link.allows(member)) {
      throw plain(call);
    }
    try {
      HttpResponse<InputStream> response =
          link.client()
              .send(request(login.token(), call), HttpResponse.BodyHandlers.ofInputStream());
      if (response.statusCode() == OK) {
        return response.body();
      }
      try (InputStream body = response.body()) {
        String message = new String(body.readNBytes(MAX_MESSAGE_LENGTH), StandardCharsets.UTF_8);
        throw EtcdRefusal.of(
            member, call.path(), -response.statusCode(), message, login.userName());
      }
    } catch (IOException failure) {
      throw new EtcdSilence(member, call.path(), failure);
    }
  }

  private JsonTree sendOnce(Optional<String> token, GatewayCall call) throws InterruptedException {
    if (!link.allows(member)) {
      throw plain(call);
    }
    try {
      HttpRequest request = request(token, call);
      return call.reads() ? sendPooled(request, call) : sendSingly(request, call);
    } catch (IOException failure) {
      if (Thread.interrupted()) {
        throw new InterruptedException("interrupted during " + call + ": " + failure);
      }
      throw new EtcdSilence(member, call.path(), failure);
    }
  }

  /** Reads are frequent, and share connections. One whose refusal was unreadable is sent again. */
  private JsonTree sendPooled(HttpRequest request, GatewayCall call)
      throws IOException, InterruptedException {
    try {
      HttpResponse<String> response = link.client().send(request, TEXT);
      return read(call, response.statusCode(), response.body());
    } catch (IOException failure) {
      if (!mayBeTrailer(failure)) {
        throw failure;
      }
      return sendSingly(request, call);
    }
  }

  private JsonTree sendSingly(HttpRequest request, GatewayCall call) throws IOException {
    byte[] body = call.body().getBytes(StandardCharsets.UTF_8);
    try (SingleRequest sent = SingleRequest.send(request, body, link.context())) {
      return read(call, sent.status(), sent.text());
    }
  }

  /** See {@link SingleRequest}. */
  private static boolean mayBeTrailer(Exception failure) {
    return Throwables.getCausalChain(failure).stream()
        .anyMatch(ProtocolException.class::isInstance);
  }

  /** The member's metrics in Prometheus's text format. They need no login. */
  String metrics() throws InterruptedException {
    GatewayCall status = GatewayCall.status();
    if (!link.allows(member)) {
      throw plain(status);
    }
    HttpRequest request =
        HttpRequest.newBuilder(member.resolve("/metrics")).timeout(status.timeout()).build();
    try {
      HttpResponse<String> response = link.client().send(request, TEXT);
      if (response.statusCode() != OK) {
        throw new IOException("HTTP status " + response.statusCode());
      }
      return response.body();
    } catch (IOException failure) {
      throw new EtcdSilence(member, "metrics", failure);
    }
  }

  private EtcdSilence plain(GatewayCall call) {
    return new EtcdSilence(
        member, call.path(), "not asked: etcd: tls is set, and this is no https URL");
  }

  private HttpRequest request(Optional<String> token, GatewayCall call) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(member.resolve("/v3/" + call.path()))
            .timeout(call.timeout())
            .header("Content-Type", "application/json")
            // This header tells etcd that the request comes through the gateway. Without it, if
            // clients need certificates, etcd takes the name in the gateway's own certificate, the
            // member's, for the user (etcd, auth: AuthInfoFromTLS).
            .header("Accept", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(call.body()));
    token.ifPresent(found -> request.header("Authorization", found));
    return request.build();
  }

  private JsonTree read(GatewayCall call, int status, String body) throws IOException {
    try {
      JsonTree answer = JsonTree.parseObject(body);
      if (status != OK) {
        throw refusal(call, answer, status);
      }
      return answer;
    } catch (IOException failure) {
      // etcd 3.4, embed: a certificate with a common name is rejected in plain text, not in JSON.
      if (status == UNAUTHORIZED && body.contains("CommonName")) {
        throw EtcdRefusal.ofName(member, call.path());
      }
      throw new IOException(
          "this is no answer of etcd's: HTTP status %d, and no JSON".formatted(status), failure);
    }
  }

  /**
   * The exception for an error of etcd. It is silence if etcd itself does not know how a change
   * ended, after a time-out of its own or the loss of its leader (gRPC's Unavailable or
   * DeadlineExceeded).
   */
  private RuntimeException refusal(GatewayCall call, JsonTree answer, int httpStatus) {
    String reason =
        answer.at("error").scalar().or(() -> answer.at("message").scalar()).orElse("no reason");
    int code = answer.at("code").scalar().map(Ints::tryParse).orElse(-httpStatus);
    boolean unknown = code == 14 || code == 4 || code == 1 || code == 2;
    return unknown && call.needsOthers() && !EtcdRefusal.protectsQuorum(reason)
        ? new EtcdSilence(member, call.path(), reason)
        : EtcdRefusal.of(member, call.path(), code, reason, login.userName());
  }
}
