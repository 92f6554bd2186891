package io.ec2cluster.rds.standin;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** A request of GetMetricData (API reference), as strict as CloudWatch. */
record MetricQueries(Instant from, Instant to, List<Query> queries) {
  private static final Pattern ID = Pattern.compile("[a-z][a-zA-Z0-9_]*");

  record Query(String id, String series) {}

  static MetricQueries of(JsonNode request) {
    if (!required(request, "ScanBy").equals("TimestampDescending")) {
      throw RdsError.invalid("the stand-in answers with the newest first");
    }
    Instant from = time(required(request, "StartTime"));
    Instant to = time(required(request, "EndTime"));
    if (!from.isBefore(to)) {
      throw RdsError.invalid("StartTime must be less than EndTime");
    }
    List<Query> queries = new ArrayList<>();
    Set<String> ids = new HashSet<>();
    for (JsonNode member : request.path("MetricDataQueries")) {
      Query query = query(member);
      if (!ids.add(query.id())) {
        throw RdsError.invalid("the id " + query.id() + " is not unique");
      }
      queries.add(query);
    }
    return new MetricQueries(from, to, queries);
  }

  private static Query query(JsonNode request) {
    String id = required(request, "Id");
    String stat = "MetricStat/";
    Duration period = Duration.ofSeconds(Long.parseLong(required(request, stat + "Period")));
    if (!ID.matcher(id).matches() || period.toSeconds() % 60 != 0 || period.isZero()) {
      throw RdsError.invalid("Id " + id + ", Period " + period);
    }
    if (!required(request, stat + "Stat").equals("Maximum")
        || !required(request, stat + "Metric/Namespace").equals("AWS/RDS")
        || !required(request, stat + "Metric/Dimensions/0/Name").equals("DBInstanceIdentifier")) {
      throw RdsError.invalid("no such metric");
    }
    return new Query(
        id,
        required(request, stat + "Metric/MetricName")
            + "/"
            + required(request, stat + "Metric/Dimensions/0/Value"));
  }

  private static Instant time(String seconds) {
    return Instant.ofEpochMilli(Math.round(Double.parseDouble(seconds) * 1000));
  }

  private static String required(JsonNode request, String name) {
    String value = request.at("/" + name).asText();
    if (value.isEmpty()) {
      throw new RdsError(400, "MissingParameter", "no parameter " + name);
    }
    return value;
  }
}
