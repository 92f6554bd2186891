package io.ec2cluster.etcd.internal.api;

import com.google.common.primitives.Doubles;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.os.text.JsonTree;
import io.ec2cluster.spi.Reply;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * etcd's v3 API through its JSON gateway (etcd documentation, "gRPC gateway"). It uses HTTP and is
 * the same in 3.4 to 3.6.
 */
public final class EtcdGateway implements EtcdApi {
  private final GatewayExchange exchange;

  EtcdGateway(GatewayExchange exchange) {
    this.exchange = exchange;
  }

  /** Access to members over plain HTTP that require no login. All calls share one client. */
  public static Access access(Time time) {
    return access(
        time, GatewayLink.plain(), GatewayLogin.of(Optional.empty(), time, message -> {}));
  }

  /** Access to members over one link and as one user. */
  public static Access access(Time time, GatewayLink link, GatewayLogin login) {
    return new Access() {
      @Override
      public EtcdApi at(String clientUrl) {
        return open(clientUrl);
      }

      private EtcdGateway open(String clientUrl) {
        return new EtcdGateway(new GatewayExchange(link, login, time, URI.create(clientUrl)));
      }

      @Override
      public Map<String, Reply<EtcdStatus>> replies(Collection<String> clientUrls)
          throws InterruptedException {
        return allReplies(clientUrls.stream().distinct().map(this::open).toList());
      }
    };
  }

  private static Map<String, Reply<EtcdStatus>> allReplies(List<EtcdGateway> members)
      throws InterruptedException {
    GatewayCall call = GatewayCall.status();
    List<CompletableFuture<HttpResponse<String>>> asked =
        members.stream().map(member -> member.exchange.begin(call)).toList();
    Map<String, Reply<EtcdStatus>> replies = new LinkedHashMap<>();
    try {
      for (int i = 0; i < asked.size(); i++) {
        replies.put(
            members.get(i).exchange.member().toString(), members.get(i).reply(call, asked.get(i)));
      }
    } finally {
      asked.forEach(answer -> answer.cancel(true));
    }
    return replies;
  }

  private Reply<EtcdStatus> reply(GatewayCall call, CompletableFuture<HttpResponse<String>> asked)
      throws InterruptedException {
    try {
      JsonTree answer = exchange.end(call, asked);
      return new Reply.Answer<>(read(call, () -> statusOf(answer)));
    } catch (EnvironmentException failure) {
      return EtcdApi.failed(failure);
    }
  }

  @Override
  public EtcdStatus status() throws InterruptedException {
    GatewayCall call = GatewayCall.status();
    JsonTree answer = ask(call);
    return read(call, () -> statusOf(answer));
  }

  /** Every answer of etcd names its cluster (etcd, rpc.proto: ResponseHeader). */
  private static EtcdStatus statusOf(JsonTree answer) {
    JsonTree header = answer.at("header");
    if (header.number("cluster_id") == 0) {
      throw new IllegalArgumentException("this is no answer of etcd's: it names no cluster");
    }
    return new EtcdStatus(
        new EtcdId(header.number("cluster_id")),
        new EtcdId(header.number("member_id")),
        new EtcdId(answer.number("leader")),
        answer.text("isLearner").equals("true"),
        answer.text("version"),
        answer.number("dbSize"),
        answer.number("raftIndex"),
        answer.number("raftAppliedIndex"));
  }

  @Override
  public MemberList members() throws InterruptedException {
    GatewayCall call = GatewayCall.members();
    JsonTree answer = ask(call);
    return read(call, () -> listOf(answer));
  }

  private static MemberList listOf(JsonTree answer) {
    JsonTree header = answer.at("header");
    return new MemberList(
        new EtcdId(header.number("cluster_id")),
        new EtcdId(header.number("member_id")),
        answer.at("members").items().stream().map(EtcdGateway::memberOf).toList());
  }

  private static ClusterMember memberOf(JsonTree member) {
    return new ClusterMember(
        new EtcdId(member.number("ID")),
        member.text("name"),
        member.at("peerURLs").texts(),
        member.at("clientURLs").texts(),
        member.text("isLearner").equals("true"));
  }

  @Override
  public List<Alarm> alarms() throws InterruptedException {
    GatewayCall call = GatewayCall.alarms();
    JsonTree answer = ask(call);
    return read(
        call,
        () ->
            answer.at("alarms").items().stream()
                .map(alarm -> new Alarm(new EtcdId(alarm.number("memberID")), alarm.text("alarm")))
                .toList());
  }

  @Override
  public void confirm() throws InterruptedException {
    ask(GatewayCall.confirmation());
  }

  @Override
  public Optional<String> get(String key) throws InterruptedException {
    GatewayCall call = GatewayCall.range(key);
    JsonTree answer = ask(call);
    return read(
        call,
        () ->
            answer.at("kvs").items().stream()
                .findFirst()
                .map(found -> Base64.getDecoder().decode(found.text("value")))
                .map(bytes -> new String(bytes, StandardCharsets.UTF_8)));
  }

  @Override
  public void put(String key, String value) throws InterruptedException {
    ask(GatewayCall.put(key, value));
  }

  @Override
  public void delete(String key) throws InterruptedException {
    ask(GatewayCall.delete(key));
  }

  @Override
  public MemberList addLearner(String peerUrl) throws InterruptedException {
    GatewayCall call = GatewayCall.addLearner(peerUrl);
    try {
      JsonTree answer = ask(call);
      return read(call, () -> listOf(answer));
    } catch (EtcdSilence lost) {
      // The member may have been added all the same. The list shows it, once a quorum has confirmed
      // it.
      confirm();
      MemberList list = members();
      Optional<ClusterMember> listed = list.findByPeerUrl(peerUrl);
      if (listed.isEmpty() || !listed.get().learner()) {
        throw lost;
      }
      return list;
    }
  }

  @Override
  public void promote(EtcdId id) throws InterruptedException {
    ask(GatewayCall.promote(id));
  }

  @Override
  public void remove(EtcdId id) throws InterruptedException {
    try {
      ask(GatewayCall.remove(id));
    } catch (EtcdRefusal refused) {
      if (!refused.isNotFound()) {
        throw refused;
      }
    }
  }

  @Override
  public void updatePeerUrl(EtcdId id, String peerUrl) throws InterruptedException {
    ask(GatewayCall.update(id, peerUrl));
  }

  @Override
  public Map<String, Double> metrics() throws InterruptedException {
    Map<String, Double> metrics = new LinkedHashMap<>();
    for (String line : exchange.metrics().lines().toList()) {
      int blank = line.lastIndexOf(' ');
      Double value = Doubles.tryParse(line.substring(blank + 1));
      if (blank > 0 && value != null && !line.startsWith("#")) {
        metrics.put(line.substring(0, blank), value);
      }
    }
    return metrics;
  }

  @Override
  public void moveLeader(EtcdId successor) throws InterruptedException {
    ask(GatewayCall.moveLeader(successor));
  }

  private JsonTree ask(GatewayCall call) throws InterruptedException {
    return exchange.ask(call);
  }

  private <T> T read(GatewayCall call, Supplier<T> reading) {
    try {
      return reading.get();
    } catch (IllegalArgumentException unreadable) {
      throw new EtcdSilence(exchange.member(), call.path(), unreadable);
    }
  }
}
