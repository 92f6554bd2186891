package io.ec2cluster.etcd.api;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;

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

  private static final JsonFactory JSON = new JsonFactory();

  private GatewayCall(String path, String body, boolean reads) {
    this(path, body, reads, REQUEST_TIMEOUT);
  }

  static GatewayCall status() {
    return new GatewayCall("maintenance/status", "{}", true);
  }

  static GatewayCall snapshot() {
    return new GatewayCall("maintenance/snapshot", "{}", true);
  }

  /** From 3.5 on a quorum confirms the list; 3.4 ignores the flag. */
  static GatewayCall members() {
    return new GatewayCall(
        "cluster/member/list", json(json -> json.writeBooleanField("linearizable", true)), true);
  }

  /** A linearizable read, which is the default of a range. */
  static GatewayCall range(String key) {
    return new GatewayCall(
        "kv/range", json(json -> json.writeStringField("key", base64(key))), true);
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
        "kv/range",
        json(
            json -> {
              json.writeStringField("key", base64(UNUSED));
              json.writeBooleanField("serializable", true);
            }),
        true);
  }

  /** The body holds the password. */
  static GatewayCall authenticate(String user, String password) {
    return new GatewayCall(
        "auth/authenticate",
        json(
            json -> {
              json.writeStringField("name", user);
              json.writeStringField("password", password);
            }),
        true);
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
        "kv/put",
        json(
            json -> {
              json.writeStringField("key", base64(key));
              json.writeStringField("value", base64(value));
            }),
        false);
  }

  static GatewayCall alarms() {
    return new GatewayCall(
        "maintenance/alarm", json(json -> json.writeStringField("action", "GET")), true);
  }

  static GatewayCall delete(String key) {
    return new GatewayCall(
        "kv/deleterange", json(json -> json.writeStringField("key", base64(key))), false);
  }

  static GatewayCall addLearner(String peerUrl) {
    return new GatewayCall(
        "cluster/member/add",
        json(
            json -> {
              json.writeFieldName("peerURLs");
              String[] urls = List.of(peerUrl).toArray(String[]::new);
              json.writeArray(urls, 0, urls.length);
              json.writeBooleanField("isLearner", true);
            }),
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
        json(
            json -> {
              json.writeStringField("ID", member.decimal());
              json.writeFieldName("peerURLs");
              json.writeArray(new String[] {peerUrl}, 0, 1);
            }),
        false);
  }

  private static GatewayCall ofMember(String path, String key, EtcdId member) {
    return new GatewayCall(path, json(json -> json.writeStringField(key, member.decimal())), false);
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String json(Content content) {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = JSON.createGenerator(text)) {
      json.writeStartObject();
      content.write(json);
      json.writeEndObject();
    } catch (IOException impossible) {
      throw new IllegalStateException("writing a string failed", impossible);
    }
    return text.toString();
  }

  /** Writes the fields of a JSON object. */
  @FunctionalInterface
  private interface Content {
    void write(JsonGenerator json) throws IOException;
  }
}
