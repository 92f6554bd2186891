package io.ec2cluster.etcd.internal.recovery;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.google.common.hash.Hashing;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordStore;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.etcd.api.JsonObject;
import io.ec2cluster.etcd.internal.cluster.Recovery;
import io.ec2cluster.etcd.internal.storage.LogPosition;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

/**
 * The nodes' latest reports, one record for each. They arrive even if the nodes do not reach each
 * other.
 */
record NodeReports(RecordStore store, String cluster) {
  private static final JsonFactory JSON =
      JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

  void write(String node, Recovery recovery, NodeReport report) throws InterruptedException {
    String text = text(recovery, report);
    Optional<StoredRecord> seen = store.read(key(node));
    Optional<StoredRecord> written =
        seen.isPresent() ? store.replace(seen.get(), text) : store.create(key(node), text);
    if (written.isEmpty()) {
      throw new EnvironmentException("record " + key(node) + " was changed meanwhile");
    }
  }

  /** Empty until the node has answered this recovery in its present phase. */
  Optional<NodeReport> find(String node, Recovery recovery) {
    try {
      JsonObject json =
          JsonObject.parse(store.read(key(node)).map(StoredRecord::value).orElse("{}"));
      return json.find("question").filter(recovery.question()::equals).map(same -> parsed(json));
    } catch (IOException | IllegalArgumentException damaged) {
      throw new EnvironmentException(
          "record %s cannot be read: %s".formatted(key(node), damaged.getMessage()), damaged);
    }
  }

  /** A name may be an IP address, which is no part of a key. */
  private RecordKey key(String node) {
    return RecordKey.of(
        "etcd",
        cluster,
        "report-"
            + Hashing.sha256()
                .hashString(node, StandardCharsets.UTF_8)
                .toString()
                .substring(0, 16));
  }

  private static NodeReport parsed(JsonObject json) {
    return new NodeReport(
        NodeReport.State.valueOf(json.text("state")),
        new LogPosition(json.number("term"), json.number("index")),
        json.text("member"),
        (int) json.number("voters"),
        json.object("remaining").texts(),
        json.text("problem"));
  }

  private static String text(Recovery recovery, NodeReport report) {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = JSON.createGenerator(text)) {
      json.writeStartObject();
      json.writeStringField("question", recovery.question());
      json.writeStringField("state", report.state().name());
      json.writeNumberField("term", report.end().term());
      json.writeNumberField("index", report.end().index());
      json.writeStringField("member", report.member());
      json.writeNumberField("voters", report.voters());
      json.writeStringField("problem", report.problem());
      json.writeObjectFieldStart("remaining");
      for (Map.Entry<String, String> member : report.remaining().entrySet()) {
        json.writeStringField(member.getKey(), member.getValue());
      }
      json.writeEndObject();
      json.writeEndObject();
    } catch (IOException impossible) {
      throw new IllegalStateException("writing a string failed", impossible);
    }
    return text.toString();
  }
}
