package io.ec2cluster.internal.primary.admission;

import com.google.common.base.Suppliers;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Option;
import io.ec2cluster.internal.primary.candidates.CandidateTable;
import io.ec2cluster.internal.primary.candidates.FormerPrimaryCheck;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.spi.EmptyReturn;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Standing;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What {@link PrimaryAdmission} judges. The caller passes what it knows, and the rest is read when
 * a check first asks for it. A fact is read only once, so use a new object for fresh answers. Not
 * thread-safe.
 */
public final class AdmissionFacts {
  private final String self;
  private final Set<Option> options = EnumSet.noneOf(Option.class);
  private Optional<OperationContext> context = Optional.empty();
  private Optional<EngineNode> node = Optional.empty();
  private Supplier<Optional<RoleRecord>> record =
      Suppliers.memoize(() -> RoleSteps.readRecord(context()));
  private Supplier<Standing> standing = Suppliers.memoize(() -> node().standing());
  private Supplier<NodeData> data = Suppliers.memoize(() -> node().data());
  private Supplier<PoolMembers> pool = Suppliers.memoize(() -> PoolMembers.read(context(), node()));
  private Supplier<Map<String, Standing>> answers = Map::of;
  private Heartbeat heartbeat = Heartbeat.none();
  private List<RoleRecord> doubts = List.of();
  private Optional<Position> chosenAt = Optional.empty();
  private Function<Boolean, Optional<String>> missingSoftware =
      fresh ->
          node.flatMap(EngineNode::maintenance).flatMap(server -> server.missingSoftware(fresh));
  private final Supplier<CandidateTable> members =
      Suppliers.memoize(() -> PromotionChecks.compareMembers(this));
  private final Supplier<Optional<EmptyReturn>> emptyReturn =
      Suppliers.memoize(() -> StartChecks.judgeEmptyReturn(this));

  public AdmissionFacts(OperationContext context, EngineNode node) {
    this.self = context.cloud().metadata().instanceId();
    this.context = Optional.of(context);
    this.node = Optional.of(node);
  }

  /**
   * For an agent that has yet to claim the role. These facts cannot delay it by a request to AWS.
   */
  public AdmissionFacts(String self, Standing own) {
    this.self = self;
    this.standing = () -> own;
  }

  public AdmissionFacts withRecord(RoleRecord known) {
    record = () -> Optional.of(known);
    return this;
  }

  public AdmissionFacts withData(NodeData known) {
    data = () -> known;
    return this;
  }

  public AdmissionFacts withPool(Supplier<PoolMembers> known) {
    pool = known;
    return this;
  }

  public AdmissionFacts withHeartbeat(Heartbeat last) {
    heartbeat = last;
    return this;
  }

  /** Sets how to ask the other candidates and the owner; those that are silent are left out. */
  public AdmissionFacts withAnswers(Supplier<Map<String, Standing>> question) {
    answers = Suppliers.memoize(question::get);
    return this;
  }

  /** Sets the old owners that may still write, as far as the record shows. */
  public AdmissionFacts withDoubts(List<RoleRecord> owners) {
    doubts = owners;
    return this;
  }

  /** Sets the position that this node had when it was preferred to others. */
  public AdmissionFacts withChosenPosition(Optional<Position> position) {
    chosenAt = position;
    return this;
  }

  /** Sets what the agent has last found of {@link Maintenance#missingSoftware}. */
  public AdmissionFacts withMissingSoftware(Optional<String> known) {
    missingSoftware = fresh -> known;
    return this;
  }

  Optional<String> missingSoftware(boolean fresh) {
    return missingSoftware.apply(fresh);
  }

  public AdmissionFacts withOption(Option option, boolean given) {
    if (given) {
      options.add(option);
    }
    return this;
  }

  boolean isGiven(Option option) {
    return options.contains(option);
  }

  String self() {
    return self;
  }

  OperationContext context() {
    return context.orElseThrow();
  }

  EngineNode node() {
    return node.orElseThrow();
  }

  Optional<Site> site() {
    return node.flatMap(Site::of);
  }

  Optional<RoleRecord> record() {
    return record.get();
  }

  NodeData data() {
    return data.get();
  }

  PoolMembers pool() {
    return pool.get();
  }

  Heartbeat heartbeat() {
    return heartbeat;
  }

  Optional<Position> chosenAt() {
    return chosenAt;
  }

  CandidateTable members() {
    return members.get();
  }

  Standing standing() {
    return standing.get();
  }

  /** Whether this node's server shows that it has all data up to a position. */
  boolean reaches(Position wanted) {
    return standing().position().filter(own -> own.reaches(wanted)).isPresent();
  }

  public Map<String, Standing> answers() {
    return answers.get();
  }

  /**
   * The engine's verdict on a start without data; empty if there is data, or it never starts so.
   */
  public Optional<EmptyReturn> emptyReturn() {
    return emptyReturn.get();
  }

  public FormerPrimaryCheck oldPrimaries() {
    return new FormerPrimaryCheck(context(), node(), doubts);
  }
}
