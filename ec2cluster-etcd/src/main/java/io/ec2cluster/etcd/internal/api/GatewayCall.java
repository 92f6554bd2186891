package io.ec2cluster.etcd.internal.api;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.internal.os.text.JsonMaps;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * A call of the v3 JSON gateway.
 *
 * @param path below {@code /v3/}
 * @param body the request
 * @param reads whether it changes nothing, so that it may be repeated
 * @param timeout how long to wait for the answer
 */
record GatewayCall(String path, String body, boolean reads, Duration timeout) {
  /** etcd itself limits a request to 5 s and two elections. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(7);

  /** Enough for an election and for finding the new leader. */
  private static final Duration QUORUM_READ_TIMEOUT = Duration.ofSeconds(3);

  /** A key that nobody writes. Reading it shows that a quorum agrees. */
  private static final String UNUSED = "ec2cluster/confirmation";

  private GatewayCall(String path, Map<String, ?> fields, boolean reads) {
    this(path, JsonMaps.compact(fields), reads, REQUEST_TIMEOUT);
  }

  static GatewayCall status() {
    return new GatewayCall("maintenance/status", Map.of(), true);
  }

  static GatewayCall snapshot() {
    return new GatewayCall("maintenance/snapshot", Map.of(), true);
  }

  /** From 3.5 on a quorum confirms the list; 3.4 ignores the flag. */
  static GatewayCall members() {
    return new GatewayCall("cluster/member/list", Map.of("linearizable", true), true);
  }

  /** A linearizable read, which is the default of a range. */
  static GatewayCall range(String key) {
    return new GatewayCall("kv/range", Map.of("key", base64(key)), true);
  }

  /**
   * A linearizable read of an unused key. If a member's question to the leader is lost, the member
   * waits until its own time limit (etcd 3.4 asks the leader once; 3.5 and newer again each 500
   * ms). This call gives up sooner, because other members may answer meanwhile.
   */
  static GatewayCall confirmation() {
    GatewayCall read = range(UNUSED);
    return new GatewayCall(read.path(), read.body(), read.reads(), QUORUM_READ_TIMEOUT);
  }

  /** A read of an unused key that the member answers alone (etcd, rpc.proto: RangeRequest). */
  static GatewayCall localRead() {
    return new GatewayCall(
        "kv/range", ImmutableMap.of("key", base64(UNUSED), "serializable", true), true);
  }

  /** The body holds the password. */
  static GatewayCall authenticate(String user, String password) {
    return new GatewayCall(
        "auth/authenticate", ImmutableMap.of("name", user, "password", password), true);
  }

  /** Whether etcd requires a user for this call, if it requires any. */
  boolean needsUser() {
    return path.startsWith("kv/");
  }

  /** Whether the answer depends on the other members. A member's status does not. */
  boolean needsOthers() {
    return !path.equals(status().path);
  }

  /** Shows only the path, because the body may hold secrets. */
  @Override
  public String toString() {
    return path;
  }

  static GatewayCall put(String key, String value) {
    return new GatewayCall(
        "kv/put", ImmutableMap.of("key", base64(key), "value", base64(value)), false);
  }

  static GatewayCall alarms() {
    return new GatewayCall("maintenance/alarm", Map.of("action", "GET"), true);
  }

  static GatewayCall delete(String key) {
    return new GatewayCall("kv/deleterange", Map.of("key", base64(key)), false);
  }

  static GatewayCall addLearner(String peerUrl) {
    return new GatewayCall(
        "cluster/member/add",
        ImmutableMap.of("peerURLs", List.of(peerUrl), "isLearner", true),
        false);
  }

  static GatewayCall promote(EtcdId member) {
    return ofMember("cluster/member/promote", "ID", member);
  }

  static GatewayCall remove(EtcdId member) {
    return ofMember("cluster/member/remove", "ID", member);
  }

  static GatewayCall moveLeader(EtcdId successor) {
    return ofMember("maintenance/transfer-leadership", "targetID", successor);
  }

  static GatewayCall update(EtcdId member, String peerUrl) {
    return new GatewayCall(
        "cluster/member/update",
        ImmutableMap.of("ID", member.decimal(), "peerURLs", List.of(peerUrl)),
        false);
  }

  private static GatewayCall ofMember(String path, String key, EtcdId member) {
    return new GatewayCall(path, Map.of(key, member.decimal()), false);
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
