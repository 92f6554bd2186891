package io.ec2cluster.etcd.internal.commands;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.api.EtcdApi;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.api.EtcdStatus;
import io.ec2cluster.etcd.internal.api.PeerHashes;
import io.ec2cluster.etcd.internal.arguments.RolloutRecords;
import io.ec2cluster.etcd.internal.cluster.Alarms;
import io.ec2cluster.etcd.internal.cluster.ClusterProbe;
import io.ec2cluster.etcd.internal.cluster.ClusterView;
import io.ec2cluster.etcd.internal.cluster.DatabaseSpace;
import io.ec2cluster.etcd.internal.cluster.EtcdCheck;
import io.ec2cluster.etcd.internal.cluster.FoundingRecord;
import io.ec2cluster.etcd.internal.cluster.ProbeResults;
import io.ec2cluster.etcd.internal.commands.MembersReport.Row;
import io.ec2cluster.etcd.internal.group.Group;
import io.ec2cluster.etcd.internal.group.GroupMember;
import io.ec2cluster.etcd.internal.group.GroupView;
import io.ec2cluster.etcd.internal.node.NodeFactory;
import io.ec2cluster.etcd.internal.records.RecordsReport;
import io.ec2cluster.etcd.internal.settings.ClusterCertificate;
import io.ec2cluster.etcd.internal.settings.DnsRecords;
import io.ec2cluster.etcd.internal.settings.MemberAccess;
import io.ec2cluster.etcd.internal.upkeep.DataComparison;
import io.ec2cluster.etcd.internal.upkeep.DataHealth;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Query;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Answers {@code members} and {@code status} by asking every member once. */
public final class StatusQuery {
  private final String cluster;
  private final GroupView group;
  private final Optional<FoundingRecord> record;
  private final ProbeResults sighting;
  private final EtcdApi.Access access;
  private final Sources sources;

  /** What is asked. A service asks the same ones again and again. */
  record Sources(
      OperationContext context,
      NodeFactory factory,
      Group group,
      EtcdApi.Access access,
      Optional<DnsRecords> records) {
    static Sources of(OperationContext context) {
      NodeFactory factory = new NodeFactory(context);
      return of(context, factory, factory.access());
    }

    static Sources of(OperationContext context, NodeFactory factory, EtcdApi.Access access) {
      return new Sources(context, factory, factory.groupForReading(), access, factory.records());
    }
  }

  private StatusQuery(Sources sources) throws InterruptedException {
    this.sources = sources;
    this.cluster = sources.factory().cluster();
    this.group = sources.group().read();
    this.access = sources.access();
    this.record = sources.factory().foundingStore().read();
    this.sighting = new ClusterProbe(access).probe(group.clientUrls());
  }

  /** For a service, which leaves it to the leader to compare the data. */
  static ClusterStatus reported(Sources sources) throws InterruptedException {
    return new StatusQuery(sources).status(false);
  }

  static DataComparison comparison(OperationContext context, NodeFactory factory) {
    return new DataComparison(
        new PeerHashes(new MemberAccess(context, factory.settings()).peerContext()),
        factory.recordStore(),
        factory.cluster(),
        context.time());
  }

  public static Query.Answer members(OperationContext context, NoSettings none)
      throws InterruptedException {
    StatusQuery survey = new StatusQuery(Sources.of(context));
    Optional<ClusterView> view = survey.own();
    MembersReport report =
        new MembersReport(
            survey.cluster,
            view.map(found -> found.clusterId().hex()),
            survey.rows(survey.alarms()));
    int exitCode = view.isPresent() ? 0 : ClusterStatus.State.UNAVAILABLE.exitCode();
    String text =
        view.isEmpty() && survey.sighting.refused().isPresent()
            ? "%s: %s\n".formatted(survey.cluster, survey.sighting.refused().get())
            : StatusText.of(report);
    return new Query.Answer(report, text, exitCode);
  }

  public static Query.Answer status(OperationContext context, NoSettings none)
      throws InterruptedException {
    ClusterStatus report = new StatusQuery(Sources.of(context)).status(true);
    return new Query.Answer(report, StatusText.of(report), report.state().exitCode());
  }

  private Optional<ClusterView> own() {
    return record.isPresent()
        ? sighting.find(record.get().cluster())
        : sighting.clusters().stream().findFirst();
  }

  /** All members with their answers. They are asked at the same time. */
  private List<Row> rows(Alarms alarms) throws InterruptedException {
    if (own().isEmpty()) {
      return List.of();
    }
    ClusterView view = own().get();
    Collection<EtcdStatus> answers = access.statuses(view.clientUrls()).values();
    return view.members().stream()
        .map(member -> row(member, view, alarms, answers))
        .sorted(Comparator.comparing(Row::name).thenComparing(Row::id))
        .toList();
  }

  private Alarms alarms() throws InterruptedException {
    Optional<ClusterView> view = own();
    return view.isPresent() ? Alarms.of(access, view.get()) : new Alarms(List.of(), List.of());
  }

  private Row row(
      ClusterMember member, ClusterView view, Alarms alarms, Collection<EtcdStatus> answers) {
    Optional<EtcdStatus> status =
        answers.stream().filter(answer -> answer.memberId().equals(member.id())).findFirst();
    return new Row(
        member.name(),
        member.id().hex(),
        member.peerUrls(),
        member.clientUrls(),
        state(member, view, status),
        group.find(member).isPresent(),
        status.map(EtcdStatus::version),
        status.map(EtcdStatus::databaseSize),
        status.map(EtcdStatus::raftIndex),
        status.map(found -> Math.max(0, view.leaderIndex() - found.raftIndex())),
        alarms.of(member.id()));
  }

  private static Row.State state(
      ClusterMember member, ClusterView view, Optional<EtcdStatus> status) {
    if (status.isEmpty() || status.get().leader().equals(EtcdId.NONE)) {
      return Row.State.SILENT;
    }
    if (member.learner()) {
      return Row.State.LEARNER;
    }
    return view.leader().equals(member.id()) ? Row.State.LEADER : Row.State.VOTER;
  }

  private ClusterStatus status(boolean compares) throws InterruptedException {
    Alarms alarms = alarms();
    List<Row> rows = rows(alarms);
    List<HealthFinding> findings = new ArrayList<>();
    boolean contradiction = addContradictions(findings);
    addMissingNodes(rows, findings);
    own().ifPresent(view -> findings.addAll(alarms.findings(view)));
    addFullDatabases(rows, findings);
    if (own().isPresent()) {
      addReports(access.at(own().get().endpoint()), rows, findings);
      if (compares && findings.stream().noneMatch(one -> one.is(HealthCheck.DATA_DIFFERS))) {
        findDifference(own().get()).map(EtcdCheck.DATA_DIFFERS::saying).ifPresent(findings::add);
      }
    }
    Optional<RecordsReport> published = published();
    published.ifPresent(report -> {
      EtcdCheck check =
          report.state() == RecordsReport.State.FOREIGN ? EtcdCheck.FOREIGN : EtcdCheck.RECORDS;
      report.findings().forEach(found -> findings.add(check.saying(found)));
    });
    List<String> problems =
        findings.stream().filter(HealthFinding::isProblem).map(HealthFinding::message).toList();
    ClusterStatus.State state =
        contradiction
                || (published.isPresent() && published.get().state() == RecordsReport.State.FOREIGN)
            ? ClusterStatus.State.CONTRADICTION
            : own().isEmpty() && sighting.refused().isEmpty()
                ? ClusterStatus.State.UNAVAILABLE
                : problems.isEmpty() ? ClusterStatus.State.HEALTHY : ClusterStatus.State.DEGRADED;
    return new ClusterStatus(
        cluster,
        state,
        record.map(found -> found.isFormed() ? "formed" : "forming"),
        record.map(FoundingRecord::generation),
        record.map(found -> found.cluster().hex()),
        group.size(),
        group.members().stream().map(GroupMember::name).toList(),
        rows,
        published,
        problems,
        findings);
  }

  /** Who may not call the members' peer ports has only the result of the leader's comparison. */
  private Optional<String> findDifference(ClusterView view) throws InterruptedException {
    try {
      return comparison(sources.context(), sources.factory()).findDifference(access, view);
    } catch (UsageException | EnvironmentException _) {
      return Optional.empty();
    }
  }

  /** What the nodes have reported. */
  private void addReports(EtcdApi member, List<Row> rows, List<HealthFinding> findings)
      throws InterruptedException {
    List<String> nodes = rows.stream().filter(Row::inGroup).map(Row::name).toList();
    findings.addAll(new DataHealth(member).findings());
    new SnapshotHealth(member).finding(sources.factory().settings()).ifPresent(findings::add);
    if (new ClusterCertificate(sources.context()).isWanted()) {
      CertificateRenewal.problems(member, nodes)
          .forEach(problem -> findings.add(EtcdCheck.CERTIFICATE.saying(problem)));
    }
    if (sources.context().settings().clusterConfig().isPresent()) {
      findings.addAll(RolloutRecords.of(sources.factory()).findings(nodes));
    }
  }

  private void addFullDatabases(List<Row> rows, List<HealthFinding> findings)
      throws InterruptedException {
    Map<String, Long> quotas = new LinkedHashMap<>();
    for (Row row : rows) {
      if (row.state() == Row.State.SILENT || row.clientUrls().isEmpty()) {
        continue;
      }
      try {
        DatabaseSpace space = DatabaseSpace.of(access.at(row.clientUrls().get(0)));
        quotas.put(row.name(), space.quota());
        if (space.isNearlyFull()) {
          findings.add(
              EtcdCheck.NEARLY_FULL.saying(
                  "%s: %s, and at 100 %% all writes stop; %s"
                      .formatted(row.name(), space.found(), space.remedy())));
        }
      } catch (EnvironmentException unread) {
        findings.add(
            EtcdCheck.UNKNOWN.saying(
                "%s: the size of its database cannot be read: %s"
                    .formatted(row.name(), unread.getMessage())));
      }
    }
    if (Set.copyOf(quotas.values()).size() > 1) {
      findings.add(
          EtcdCheck.SETTINGS_DIFFER.saying(
              "the members' quotas differ, and the smallest counts for all: " + quotas));
    }
  }

  /** Nothing is published before the cluster has formed. */
  private Optional<RecordsReport> published() {
    boolean formed = record.isPresent() && record.get().isFormed();
    return sources
        .records()
        .map(found -> found.report(formed ? own().map(ClusterView::published) : Optional.empty()));
  }

  private boolean addContradictions(List<HealthFinding> findings) {
    sighting.clusters().stream()
        .map(ClusterView::clusterId)
        .filter(id -> record.isPresent() && !record.get().cluster().equals(id))
        .forEach(id ->
            findings.add(
                EtcdCheck.FOREIGN.saying(
                    "cluster %s answers at an address of the group, but the group's own cluster is %s"
                        .formatted(id, record.get().cluster()))));
    if (record.isEmpty() && sighting.clusters().size() > 1) {
      findings.add(
          EtcdCheck.FOREIGN.saying(
              "several clusters answer, and none is on record as this group's"));
    }
    return !findings.isEmpty();
  }

  /** A member without a leader counts as silent too, although it has told its version. */
  static String silence(Row row) {
    return row.version().isPresent()
        ? " answers, but has no leader: it may be cut off from the other members"
        : " does not answer";
  }

  private void addMissingNodes(List<Row> rows, List<HealthFinding> findings) {
    if (record.isEmpty()) {
      findings.add(
          EtcdCheck.NO_QUORUM.saying(
              "the cluster has not been created: run 'ec2cluster etcd run' on the nodes of the group"));
    } else if (!record.get().isFormed()) {
      findings.add(EtcdCheck.NO_QUORUM.saying("the cluster is still being created"));
    } else if (own().isEmpty() && sighting.refused().isEmpty()) {
      findings.add(
          EtcdCheck.NO_QUORUM.saying(
              "no quorum of cluster %s answers".formatted(record.get().cluster())));
      findings.add(
          EtcdCheck.NO_QUORUM.saying(
              record.get().recovery().isPresent()
                  ? "a recovery is under way: 'ec2cluster etcd recover' continues it and waits for its end"
                  : "if the missing members do not come back, run 'ec2cluster etcd recover'"));
    }
    if (own().isEmpty()) {
      sighting.refused().map(EtcdCheck.REFUSES::saying).ifPresent(findings::add);
    }
    for (Row row : rows) {
      String name = row.name().isEmpty() ? row.id() : row.name();
      if (row.state() == Row.State.SILENT) {
        findings.add(
            row.clientUrls().stream()
                .filter(sighting.refusals()::containsKey)
                .findFirst()
                .map(url ->
                    EtcdCheck.REFUSES.saying(
                        name + " is up and refuses to answer: " + sighting.refusals().get(url)))
                .orElseGet(() -> EtcdCheck.DOWN.saying(name + silence(row))));
      } else if (row.state() == Row.State.LEARNER) {
        findings.add(EtcdCheck.INCOMPLETE.saying(name + " is a learner, and has no vote yet"));
      }
      if (!row.inGroup()) {
        findings.add(
            EtcdCheck.INCOMPLETE.saying(
                name + " is an etcd member, but is not in the group of nodes (etcd.group)"));
      }
    }
    if (!group.isComplete()) {
      findings.add(
          EtcdCheck.INCOMPLETE.saying(
              "%d of %d nodes are present".formatted(group.members().size(), group.size())));
    }
    if (own().isPresent()) {
      group.members().stream()
          .filter(node -> own().get().membersOf(node).isEmpty())
          .forEach(node ->
              findings.add(
                  EtcdCheck.INCOMPLETE.saying(
                      node.name()
                          + " is in the group of nodes (etcd.group), but is not an etcd member")));
    }
  }
}
