package io.ec2cluster.rds.standin;

import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;

/** Writes answers as CloudWatch does (API reference; Smithy, "RPC v2 CBOR protocol"). */
final class CloudWatchAnswers {
  private static final int EPOCH_SECONDS_TAG = 1;

  private CloudWatchAnswers() {}

  static void data(HttpExchange exchange, Map<String, NavigableMap<Instant, Double>> found)
      throws IOException {
    try (CBORGenerator out = begin(exchange, 200)) {
      out.writeArrayFieldStart("MetricDataResults");
      for (Map.Entry<String, NavigableMap<Instant, Double>> result : found.entrySet()) {
        write(out, result.getKey(), result.getValue().descendingMap());
      }
      out.writeEndArray();
      out.writeEndObject();
    }
  }

  private static void write(CBORGenerator out, String id, Map<Instant, Double> series)
      throws IOException {
    out.writeStartObject();
    out.writeStringField("Id", id);
    out.writeStringField("Label", id);
    out.writeStringField("StatusCode", "Complete");
    out.writeArrayFieldStart("Timestamps");
    for (Instant at : series.keySet()) {
      out.writeTag(EPOCH_SECONDS_TAG);
      out.writeNumber(at.getEpochSecond());
    }
    out.writeEndArray();
    out.writeArrayFieldStart("Values");
    for (double value : series.values()) {
      out.writeNumber(value);
    }
    out.writeEndArray();
    out.writeEndObject();
  }

  /** The header has the code of the older query protocol (Smithy, "awsQueryCompatible"). */
  static void error(HttpExchange exchange, RdsError error) throws IOException {
    String blamed = error.status() < 500 ? ";Sender" : ";Receiver";
    exchange.getResponseHeaders().set("x-amzn-query-error", error.code() + blamed);
    try (CBORGenerator out = begin(exchange, error.status())) {
      out.writeStringField("__type", "com.amazonaws.cloudwatch#" + error.code() + "Exception");
      out.writeStringField("message", String.valueOf(error.getMessage()));
      out.writeEndObject();
    }
  }

  private static CBORGenerator begin(HttpExchange exchange, int status) throws IOException {
    exchange.getResponseHeaders().set("smithy-protocol", "rpc-v2-cbor");
    exchange.getResponseHeaders().set("Content-Type", "application/cbor");
    exchange.getResponseHeaders().set("x-amzn-RequestId", "stand-in");
    exchange.getResponseHeaders().set("Connection", "close");
    exchange.sendResponseHeaders(status, 0);
    CBORGenerator out = new CBORFactory().createGenerator(exchange.getResponseBody());
    out.writeStartObject();
    return out;
  }
}
