package io.ec2cluster.internal.agent.http;

import io.ec2cluster.Time;
import io.ec2cluster.api.Primary;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.internal.agent.http.HttpListener.HttpResponse;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.health.status.MemberResponse;
import io.ec2cluster.internal.health.status.NodeChecks;
import io.ec2cluster.internal.os.disk.DiskReport;
import io.ec2cluster.internal.primary.failover.Topology;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.StatusReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Answers machines that are no members: where the primary is, and what {@code status} and {@code
 * failover show} say here. A query runs on a thread of its own, and its answer is shared for a
 * moment, so that no number of callers can use up the account's requests to Route 53. Thread-safe.
 */
public final class CachedStatusQueries {
  private static final Duration CACHE_TIME = Duration.ofSeconds(3);

  /** Enough for the caller's next poll, and too short to hide a repair. */
  private static final Duration CHECKS_CACHE_TIME = Duration.ofMillis(300);

  private static final Duration METRICS_INTERVAL = Duration.ofMinutes(1);
  private static final Duration METRICS_MAX_AGE = Duration.ofMinutes(6);

  private final Samples samples;
  private final HealthChecks health;
  private final TopologyFeed topology;
  private final SharedQuery<MemberResponse> status;
  private final SharedQuery<MemberResponse> failover;
  private final SharedQuery<List<HealthFinding>> checks;
  private final Alarms alarms;

  /**
   * Starts with an empty cache.
   *
   * @param query runs the query that a path names
   * @param checks runs the {@link NodeChecks}
   */
  public CachedStatusQueries(
      Samples samples,
      HealthChecks health,
      TopologyFeed topology,
      Function<String, MemberResponse> query,
      Supplier<List<HealthFinding>> checks,
      Time time) {
    this.samples = samples;
    this.health = health;
    this.topology = topology;
    Supplier<Optional<Primary>> primary = () -> Topology.published(samples.record());
    this.status =
        new SharedQuery<>("status", () -> query.apply(MemberResponse.STATUS), primary, time);
    this.failover =
        new SharedQuery<>("failover", () -> query.apply(MemberResponse.FAILOVER), primary, time);
    this.checks = new SharedQuery<>("checks", checks, primary, time);
    this.alarms =
        new Alarms(
            samples.self(),
            path -> (path.equals(MemberResponse.STATUS) ? status : failover).request(CACHE_TIME),
            time);
  }

  public TopologyFeed topology() {
    return topology;
  }

  /** The answer for a path; empty if this class does not serve the path. Never waits. */
  Optional<HttpResponse> answer(String path) {
    return switch (path) {
      case Topology.PATH -> Optional.of(topology.current().response());
      case DiskReport.PATH -> Optional.of(disks());
      case NodeChecks.PATH -> Optional.of(checks());
      case MemberResponse.STATUS -> Optional.of(shared(status));
      case MemberResponse.FAILOVER -> Optional.of(shared(failover));
      case Alarms.PATH -> Optional.of(alarms());
      default -> Optional.empty();
    };
  }

  private HttpResponse disks() {
    return health
        .disks()
        .map(sample -> new DiskReport(samples.cluster(), samples.self(), sample.volumes()))
        .map(report -> HttpResponse.json(HttpResponse.OK, report))
        .orElseGet(
            () ->
                HttpResponse.problem(
                    HttpResponse.UNAVAILABLE, "the disks were not measured lately"));
  }

  private HttpResponse checks() {
    return HttpResponse.json(
        HttpResponse.OK,
        new NodeChecks.Response(
            samples.cluster(), samples.self(), checks.request(CHECKS_CACHE_TIME)));
  }

  private HttpResponse alarms() {
    return alarms
        .report(health.primary().yes(), samples.record().map(RoleRecord::epoch))
        .map(text -> new HttpResponse(HttpResponse.OK, "text/plain; charset=utf-8", text))
        .orElseGet(CachedStatusQueries::askAgain);
  }

  private static HttpResponse shared(SharedQuery<MemberResponse> query) {
    return query
        .request(CACHE_TIME)
        .map(answer -> HttpResponse.json(HttpResponse.OK, answer))
        .orElseGet(CachedStatusQueries::askAgain);
  }

  private static HttpResponse askAgain() {
    return HttpResponse.problem(HttpResponse.ACCEPTED, "the members are being asked: ask again");
  }

  /**
   * What {@code status} has found lately; empty if it has failed or not answered. It runs only
   * while somebody calls this.
   */
  Optional<List<HealthFinding>> findings() {
    return status
        .request(METRICS_INTERVAL)
        .or(() -> status.peek(METRICS_MAX_AGE))
        .flatMap(MemberResponse::status)
        .map(StatusReport::findings);
  }

  /** Interrupts the queries that are under way. */
  public void end() {
    List.of(status, failover, checks).forEach(SharedQuery::end);
  }
}
