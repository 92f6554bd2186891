package io.ec2cluster.internal.primary.transfer;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.text.Nonces;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.failover.AgentClient.CallResult;
import io.ec2cluster.internal.primary.failover.AgentClient.Status;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.Optional;

/**
 * Lets the candidate's agent take part in a handover: it is woken for the invitation, and again for
 * the offer. Each request is repeated until the role record has changed, so one may get lost, and
 * the agent may restart.
 */
final class AgentCall implements CandidateCall {
  /** The time between two requests. An agent can be asked more often than Route 53. */
  private static final Duration PAUSE = Duration.ofMillis(50);

  /**
   * How long to wait for a working agent before the record is read anyway. An earlier reading would
   * only delay the one that shows the result.
   */
  private static final Duration ANSWER = Duration.ofSeconds(2);

  /**
   * How long the agent may be silent, which is enough for a restart. The cluster may have no
   * primary meanwhile.
   */
  private static final Duration LONGEST_ABSENCE = Duration.ofSeconds(10);

  private static final Duration LAST_REPLY_TIMEOUT = Duration.ofSeconds(2);

  private final OperationContext context;
  private final AgentClient agent;
  private String call = "";

  private boolean checksItself;
  private boolean offered;
  private boolean ended;
  private long answered;
  private Optional<String> failure = Optional.empty();

  AgentCall(OperationContext context, AgentClient agent) {
    this.context = context;
    this.agent = agent;
  }

  @Override
  public String described() {
    return "It asks " + agent;
  }

  @Override
  public boolean checksItself() {
    return checksItself;
  }

  @Override
  public void onInvited(StepContext step) throws InterruptedException {
    begin(step);
  }

  @Override
  public void onOffered(StepContext step) throws InterruptedException {
    offered = true;
    begin(step);
  }

  private void begin(StepContext step) throws InterruptedException {
    call = Nonces.fresh(context.random());
    answered = context.time().nanos();
    ask();
    if (!ended) {
      pause(step);
    }
  }

  /** Returns early when the agent has just finished. */
  @Override
  public void pause(StepContext step) throws InterruptedException {
    boolean before = ended;
    long begun = step.time().nanos();
    long longest = (before ? RoleOffer.PAUSE : ANSWER).toNanos();
    while (ended == before && step.time().nanos() - begun < longest) {
      step.time().sleep(PAUSE);
      ask();
    }
  }

  private void ask() {
    CallResult reply = agent.wake(call);
    long now = context.time().nanos();
    if (reply.verdict() != Status.ABSENT) {
      answered = now;
    }
    boolean failed = reply.verdict() == Status.NO || now - answered > LONGEST_ABSENCE.toNanos();
    failure = failed ? reply.whyNot() : Optional.empty();
    ended = failed || reply.verdict() == Status.YES;
    checksItself |= reply.verdict() == Status.YES;
  }

  @Override
  public boolean hasFailed() {
    return failure.isPresent();
  }

  @Override
  public void requireNotFailed() {
    if (failure.isPresent()) {
      throw new EnvironmentException(
          failure.get() + ". Nothing was stopped, and this node goes on as the primary");
    }
  }

  @Override
  public void addTo(Plan.Builder plan, boolean offered) {
    plan.finalizer("end the call", this::end);
  }

  /** Notes the agent's failure. */
  void end(StepContext step) throws InterruptedException {
    // The role record shows a failed promotion before the agent can say why.
    long begun = step.time().nanos();
    while (offered && !ended && step.time().nanos() - begun < LAST_REPLY_TIMEOUT.toNanos()) {
      ask();
      step.time().sleep(ended ? Duration.ZERO : RoleOffer.PAUSE);
    }
    failure.ifPresent(step::note);
  }
}
