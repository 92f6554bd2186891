package io.ec2cluster.internal.commands.lease;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.internal.health.status.RoleStoreAndDnsStatus;
import io.ec2cluster.internal.health.status.StatusText;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StartPermit;
import io.ec2cluster.internal.primary.admission.AdmissionFacts;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Moment;
import io.ec2cluster.internal.primary.admission.StartChecks;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.steps.ServerClaim;
import io.ec2cluster.internal.store.record.DataVersions;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.LeaseCheckReport;
import io.ec2cluster.role.LeaseReport;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Query.Answer;
import io.ec2cluster.spi.RoleEngine;
import java.util.Optional;
import java.util.function.Supplier;

/** The queries {@code lease show} and {@code lease check}. */
public final class LeaseQueries {
  private static final int HOLDS = 0;
  private static final int HOLDS_NOT = 10;

  /**
   * systemd treats exit code 255 of an ExecCondition= as a failure, so that Restart= tries again
   * (systemd.service(5)).
   */
  private static final int TRY_AGAIN = 255;

  private final OperationContext context;
  private final EngineNode node;

  private LeaseQueries(OperationContext context, EngineNode node) {
    this.context = context;
    this.node = node;
  }

  /** Needs neither an engine nor metadata. */
  public static Answer show(OperationContext context) {
    RoleView view = RoleSteps.roleStore(context).view();
    LeaseReport report = RoleStoreAndDnsStatus.lease(context, view);
    String versions = view.record().map(DataVersions::new).map(LeaseQueries::text).orElse("");
    return new Answer(report, StatusText.of(report) + versions, HOLDS);
  }

  private static String text(DataVersions versions) {
    return versions.current().map("version       %d\n"::formatted).orElse("")
        + versions
            .wayBack()
            .map(kept ->
                "way back      %s, with version %d\n".formatted(kept.instanceId(), kept.version()))
            .orElse("");
  }

  /** Whether this node holds the role, or may start its engine. */
  public static Answer check(OperationContext context, RoleEngine engine, boolean start) {
    ServerClaim claim = new ServerClaim(context, engine);
    return new LeaseQueries(context, engine.node(context))
        .check(start, () -> claim.otherCluster().map(claim::explained));
  }

  private Answer check(boolean start, Supplier<Optional<String>> foreign) {
    if (!start) {
      AdmissionFacts facts = new AdmissionFacts(context, node);
      return answer(
          new LeaseCheckReport(
              StartChecks.notOwner(facts).isEmpty(), StartChecks.ownership(facts)));
    }
    try {
      // A promotion may write a primary's settings before the server reads them. It is looked for
      // first: one that begins later finds the server down, and judges its files itself.
      boolean promoting = StartPermit.PROMOTION.isGiven(context);
      NodeData data = node.data();
      if (!promoting && data.madeFor().equals(Optional.of(Role.REPLICA))) {
        return answer(replica(data));
      }
      Optional<String> refusal = foreign.get();
      return answer(
          refusal.isPresent() ? new LeaseCheckReport(false, refusal.get()) : mayStart(data));
    } catch (Ec2ClusterException unreadable) {
      LeaseCheckReport check = new LeaseCheckReport(false, String.valueOf(unreadable.getMessage()));
      return new Answer(check, check.why(), TRY_AGAIN);
    }
  }

  /** Any other replica starts without the record, which may be out of reach. */
  private LeaseCheckReport replica(NodeData data) {
    if (NodeFile.LEFT_BEHIND.of(context).exists()
        && !RoleSteps.readRecord(context)
            .flatMap(RoleRecord::dataIdentity)
            .equals(data.identity())) {
      return new LeaseCheckReport(
          false, "the cluster has changed its major version, and this replica has not");
    }
    return new LeaseCheckReport(
        true, "the server would start as a replica (" + data.description() + ")");
  }

  /**
   * Announces the start before it reads the record, because afterwards the init system starts the
   * engine without asking again.
   */
  private LeaseCheckReport mayStart(NodeData data) {
    Optional<String> objection =
        PrimaryAdmission.judge(
            Cause.BOOT, Moment.BEFORE_CLAIM, new AdmissionFacts(context, node).withData(data));
    AdmissionFacts fresh = new AdmissionFacts(context, node);
    if (objection.isEmpty()) {
      context.cloud().presence(context.cluster()).startingEngine();
      objection = PrimaryAdmission.judge(Cause.BOOT, Moment.BEFORE_SERVER, fresh);
    }
    return new LeaseCheckReport(
        objection.isEmpty(), objection.orElseGet(() -> StartChecks.ownership(fresh)));
  }

  private static Answer answer(LeaseCheckReport check) {
    return new Answer(check, check.why(), check.entitled() ? HOLDS : HOLDS_NOT);
  }
}
