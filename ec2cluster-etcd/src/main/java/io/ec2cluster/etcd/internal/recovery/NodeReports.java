package io.ec2cluster.etcd.internal.recovery;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.jr.ob.JSON;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordStore;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.etcd.internal.cluster.Recovery;
import io.ec2cluster.etcd.internal.storage.LogPosition;
import io.ec2cluster.internal.os.text.JsonMaps;
import io.ec2cluster.internal.os.text.JsonTree;
import io.ec2cluster.internal.os.text.Sha256;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The nodes' latest reports, one record for each. They arrive even if the nodes do not reach each
 * other.
 */
record NodeReports(RecordStore store, String cluster) {
  private static final JSON ASCII =
      JSON.builder(JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build()).build();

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
      JsonTree json =
          JsonTree.parseObject(store.read(key(node)).map(StoredRecord::value).orElse("{}"));
      return json.at("question")
          .scalar()
          .filter(recovery.question()::equals)
          .map(same -> parsed(json));
    } catch (IOException | IllegalArgumentException damaged) {
      throw new EnvironmentException(
          "record %s cannot be read: %s".formatted(key(node), damaged.getMessage()), damaged);
    }
  }

  /** A name may be an IP address, which is no part of a key. */
  private RecordKey key(String node) {
    return RecordKey.of("etcd", cluster, "report-" + Sha256.prefix(node, 16));
  }

  private static NodeReport parsed(JsonTree json) {
    return new NodeReport(
        NodeReport.State.valueOf(json.text("state")),
        new LogPosition(json.number("term"), json.number("index")),
        json.text("member"),
        (int) json.number("voters"),
        json.at("remaining").textsByKey(),
        json.text("problem"));
  }

  private static String text(Recovery recovery, NodeReport report) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("question", recovery.question());
    json.put("state", report.state().name());
    json.put("term", report.end().term());
    json.put("index", report.end().index());
    json.put("member", report.member());
    json.put("voters", report.voters());
    json.put("problem", report.problem());
    json.put("remaining", report.remaining());
    return JsonMaps.text(ASCII, json);
  }
}
