package io.ec2cluster.internal.agent.overview;

import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.internal.agent.monitor.ClusterMonitor;
import io.ec2cluster.internal.agent.overview.LagHistory.Lag;
import io.ec2cluster.internal.commands.history.HistoryEntry;
import io.ec2cluster.internal.health.status.ClusterObservation;
import io.ec2cluster.internal.health.status.FailoverReport;
import io.ec2cluster.internal.health.status.StatusSnapshot;
import io.ec2cluster.internal.health.status.StatusVerdict;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.internal.store.record.Handover;
import io.ec2cluster.internal.store.record.Owner;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleState;
import io.ec2cluster.role.LeaseReport;
import io.ec2cluster.role.StatusReport;
import io.ec2cluster.role.StatusReport.MemberStatus;
import io.ec2cluster.spi.Reply;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/** What the agent of i-1, the primary, knows about its cluster, as a test makes it up. */
public final class KnownCluster {
  static final Instant NOW = FakeTime.START;

  String name = "maindb";
  int exitCode = StatusVerdict.HEALTHY;
  Optional<RoleRecord> record = Optional.of(record("i-1", 7, RoleState.PUBLISHED));
  boolean answered = true;
  boolean paused;
  Duration age = Duration.ofSeconds(7);
  Optional<String> doubt = Optional.empty();
  final List<HealthFinding> others = new ArrayList<>();
  Optional<FailoverReport> failover = Optional.empty();
  Optional<Instant> lastBackup = Optional.empty();
  Optional<Instant> lastVerified = Optional.empty();
  Optional<String> failure = Optional.empty();
  final List<String> problems = new ArrayList<>();
  Optional<Reply<List<HistoryEntry>>> history = Optional.empty();
  final Map<String, List<Lag>> lags = new LinkedHashMap<>();
  private final List<MemberStatus> members = new ArrayList<>();
  private final Set<String> followers = new TreeSet<>();

  public KnownCluster() {
    this("yes");
  }

  /** With a primary that answers, or does not. */
  KnownCluster(String answers) {
    member("i-1", answers, "primary", 0);
  }

  /** With a replica that follows the primary. */
  KnownCluster replica(String id, long lag) {
    followers.add(id);
    return member(id, "yes", "replica", lag);
  }

  /** With a member that follows nobody. */
  KnownCluster member(String id, String answers, String role, long lag) {
    boolean reported = answers.equals("yes");
    members.add(
        new MemberStatus(
            id,
            Optional.of("10.0.0." + (members.size() + 1)),
            Optional.of(role).filter(any -> reported),
            Optional.of("running"),
            answers,
            Optional.empty(),
            Optional.of(lag).filter(any -> reported),
            Optional.empty(),
            false,
            members.isEmpty(),
            "made up",
            Optional.empty()));
    return this;
  }

  public StatusSnapshot snapshot() {
    String verdict = "no published primary: run 'ec2cluster promote' on a replica";
    List<HealthFinding> findings =
        new ArrayList<>(problems.stream().map(HealthCheck.SERVER_DOWN::saying).toList());
    findings.addAll(others);
    if (exitCode == StatusVerdict.NO_PRIMARY) {
      findings.add(HealthCheck.NO_PRIMARY.saying(verdict));
    }
    return new StatusSnapshot(
        new StatusReport(
            name,
            "i-1",
            new LeaseReport(
                "_ec2cluster.primary.example.com",
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                "primary.example.com",
                List.of(),
                Optional.empty()),
            List.of(),
            new StatusReport.Node(
                "yes", Optional.of("primary"), "data", Optional.empty(), "made up"),
            members,
            List.of(),
            problems,
            verdict,
            lastBackup,
            List.of(),
            lastVerified,
            findings),
        exitCode,
        record,
        followers,
        paused);
  }

  KnownState known() {
    ClusterObservation seen =
        new ClusterObservation(
            snapshot(),
            failover
                .<Reply<FailoverReport>>map(Reply.Answer::new)
                .orElse(new Reply.Silence<>("none")),
            Optional::empty);
    Optional<Reply<ClusterObservation>> last =
        failure
            .<Reply<ClusterObservation>>map(Reply.Silence::new)
            .or(() -> answered ? Optional.of(new Reply.Answer<>(seen)) : Optional.empty());
    return new KnownState(
        "postgres",
        name,
        "i-1",
        Optional.empty(),
        new ClusterMonitor.View(last, age, Duration.ofSeconds(1), doubt),
        Optional.empty(),
        false,
        "there is nothing to do",
        history,
        lags,
        NOW.minus(Duration.ofHours(3)));
  }

  /** A record whose owner was promoted three hours ago. */
  public static RoleRecord record(String owner, long epoch, RoleState state) {
    return record(owner, epoch, state, NOW.minus(Duration.ofHours(3)));
  }

  /** A record whose owner was published at this time. */
  static RoleRecord record(String owner, long epoch, Instant published) {
    return record(owner, epoch, RoleState.PUBLISHED, published);
  }

  private static RoleRecord record(String owner, long epoch, RoleState state, Instant since) {
    return new RoleRecord(
        "maindb",
        Optional.empty(),
        Optional.empty(),
        new Owner(owner, "10.0.0.1", 5432),
        epoch,
        "nonce",
        state,
        true,
        Optional.empty(),
        NOW.minus(Duration.ofMinutes(1)),
        Optional.empty(),
        Optional.of(new Handover("0/3000148", "i-2", NOW.plusSeconds(10)))
            .filter(any -> state == RoleState.HANDOVER),
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.empty(),
        Map.of("owner-since", epoch + "/" + since + "/promote"),
        OptionalLong.empty());
  }
}
