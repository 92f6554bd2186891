package io.ec2cluster.rds.standin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ec2cluster.internal.os.fake.FakeTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A strict stand-in for CloudWatch's GetMetricData on the loopback interface, in the form that this
 * SDK speaks (CBOR). Values hold from when they are set, on the test's clock; the newest minute is
 * not there yet. Safe for use by several threads.
 */
public final class CloudWatchStandIn implements AutoCloseable {
  private static final Duration DELAY = Duration.ofSeconds(90);
  private static final String PATH =
      "/service/GraniteServiceVersion20100801/operation/GetMetricData";
  private static final int MOST_QUERIES = 500;

  private final FakeTime time;
  private final HttpServer server;
  private final Map<String, NavigableMap<Instant, Double>> values = new HashMap<>();
  private final List<JsonNode> calls = new ArrayList<>();
  private final Deque<RdsFault> faults = new ArrayDeque<>();
  private boolean denied;

  private CloudWatchStandIn(FakeTime time) {
    this.time = time;
    try {
      this.server =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    server.createContext(PATH, this::answer);
    server.start();
  }

  /** Starts one without values. */
  public static CloudWatchStandIn start(FakeTime time) {
    return new CloudWatchStandIn(time);
  }

  /** Where it listens. */
  public URI endpoint() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  /** From now on a metric of an instance has this value. */
  public synchronized CloudWatchStandIn set(String metric, String instance, double value) {
    values.computeIfAbsent(metric + "/" + instance, none -> new TreeMap<>()).put(time.now(), value);
    return this;
  }

  /** A metric of an instance has had this value for a long time. */
  public synchronized CloudWatchStandIn always(String metric, String instance, double value) {
    values
        .computeIfAbsent(metric + "/" + instance, none -> new TreeMap<>())
        .put(Instant.EPOCH, value);
    return this;
  }

  /** Lets something happen to the next requests. */
  public synchronized void next(List<RdsFault> coming) {
    faults.addAll(coming);
  }

  /** Refuses everything from now on. */
  public synchronized void deny() {
    denied = true;
  }

  /** What arrived, in order. */
  public synchronized List<JsonNode> calls() {
    return List.copyOf(calls);
  }

  @Override
  public void close() {
    server.stop(0);
  }

  private synchronized void answer(HttpExchange exchange) throws IOException {
    JsonNode request = new CBORMapper().readTree(exchange.getRequestBody().readAllBytes());
    calls.add(request);
    Optional<RdsFault> fault = Optional.ofNullable(faults.poll());
    if (fault
        .filter(lost -> lost == RdsFault.LOST_ANSWER || lost == RdsFault.LOST_REQUEST)
        .isPresent()) {
      exchange.close();
      return;
    }
    try {
      if (denied) {
        throw new RdsError(
            403,
            "AccessDenied",
            "User: arn:aws:iam::123456789012:user/tester is not authorized to perform: cloudwatch:GetMetricData because no identity-based policy allows the cloudwatch:GetMetricData action");
      }
      if (fault.isPresent()) {
        throw fault.get() == RdsFault.THROTTLE
            ? new RdsError(400, "Throttling", "Rate exceeded")
            : new RdsError(500, "InternalFailure", "try again");
      }
      CloudWatchAnswers.data(exchange, data(request));
    } catch (RdsError refused) {
      CloudWatchAnswers.error(exchange, refused);
    }
  }

  private Map<String, NavigableMap<Instant, Double>> data(JsonNode request) {
    MetricQueries asked = MetricQueries.of(request);
    if (asked.queries().isEmpty() || asked.queries().size() > MOST_QUERIES) {
      throw RdsError.invalid("MetricDataQueries: 1 to " + MOST_QUERIES);
    }
    Map<String, NavigableMap<Instant, Double>> found = new TreeMap<>();
    asked
        .queries()
        .forEach(query -> found.put(query.id(), series(query.series(), asked.from(), asked.to())));
    return found;
  }

  /** A value for every whole minute for which there is one by now. */
  private NavigableMap<Instant, Double> series(String key, Instant from, Instant to) {
    NavigableMap<Instant, Double> set = values.getOrDefault(key, new TreeMap<>());
    NavigableMap<Instant, Double> series = new TreeMap<>();
    Instant known = time.now().minus(DELAY);
    for (Instant minute = from.truncatedTo(ChronoUnit.MINUTES).plus(Duration.ofMinutes(1));
        minute.isBefore(to) && !minute.isAfter(known);
        minute = minute.plus(Duration.ofMinutes(1))) {
      Instant at = minute;
      Optional.ofNullable(set.floorEntry(at)).ifPresent(entry -> series.put(at, entry.getValue()));
    }
    return series;
  }
}
