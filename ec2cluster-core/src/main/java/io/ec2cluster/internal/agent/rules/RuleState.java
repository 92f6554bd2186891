package io.ec2cluster.internal.agent.rules;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.ec2cluster.internal.agent.rules.NodeAction.Result;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * What one decision passes on to the next. Immutable.
 *
 * @param history what earlier snapshots have shown
 * @param running the action that was begun and has not ended
 * @param attempts the last attempts of each action
 * @param changed when the last action ended that may have changed the server
 * @param followed the last epoch whose primary the server was turned to
 */
public record RuleState(
    NodeHistory history,
    Optional<Running> running,
    ImmutableMap<NodeAction, Attempts> attempts,
    long changed,
    OptionalLong followed) {

  /**
   * An action under way.
   *
   * @param epoch the last published epoch when the action began
   */
  public record Running(NodeAction action, String reason, long begun, long epoch) {
    /** Whether it began under the primary of an earlier epoch than this one. */
    boolean isBefore(long later) {
      return epoch > 0 && epoch < later;
    }
  }

  /**
   * The attempts of an action that have not helped.
   *
   * @param next when it may be chosen again
   * @param last how the last one has ended
   */
  record Attempts(int count, long next, Result last) {}

  /** The memory of an agent that starts now. */
  public static RuleState empty(long now) {
    return new RuleState(
        NodeHistory.empty(now), Optional.empty(), ImmutableMap.of(), now, OptionalLong.empty());
  }

  /** Whether a primary was published that the server has not been turned to. */
  public boolean hasNewPrimary() {
    return history.published() > followed.orElse(history.published());
  }

  /** The memory after the running action has ended. */
  public RuleState after(Result result, long now) {
    Running ended = running.orElseThrow();
    NodeAction action = ended.action();
    Map<NodeAction, Attempts> next = new HashMap<>(attempts);
    // What has failed with a former primary says nothing about the present one.
    boolean outdated = action.isMaintenance() && ended.isBefore(history.published());
    next.put(action.countsAs(), attempt(action, outdated ? Result.POSTPONED : result, now));

    OptionalLong turned = followed;
    if (result == Result.DONE && action == NodeAction.FOLLOW) {
      turned = OptionalLong.of(ended.epoch());
    } else if (result == Result.DONE && action == NodeAction.START) {
      // The server has missed whatever happened while it was down.
      turned = OptionalLong.of(0);
    }
    return new RuleState(
        history,
        Optional.empty(),
        ImmutableMap.copyOf(next),
        action.outdatesSamples() ? now : changed,
        turned);
  }

  private Attempts attempt(NodeAction action, Result result, long now) {
    Attempts before = attemptsOf(action);
    long shortly = now + ActionBackoff.withoutFailure(action).toNanos();
    if (result == Result.POSTPONED) {
      return new Attempts(before.count(), shortly, before.last());
    }
    if (result == Result.DONE && !action.isTreatment()) {
      return new Attempts(0, shortly, result);
    }
    int count = before.count() + 1;
    return new Attempts(count, now + ActionBackoff.after(action, count).toNanos(), result);
  }

  /** The memory with what a snapshot adds. Attempts are forgotten once things have changed. */
  RuleState seeing(RuleContext now) {
    NodeHistory next = history.seeing(now);
    Set<NodeAction> over = EnumSet.noneOf(NodeAction.class);
    if ((now.isHealthy() && !history.healthy()) || next.published() > history.published()) {
      over.addAll(List.of(NodeAction.REJOIN, NodeAction.FOLLOW, NodeAction.REPAIR));
    }
    if (next.grant() != history.grant()) {
      // The primary may be back, and this replica may have stopped streaming for a takeover.
      over.add(NodeAction.FOLLOW);
    }
    if (!next.offer().equals(history.offer())) {
      over.add(NodeAction.TAKE_OFFER);
    }
    if (now.state().isUp() && now.hasLasted(ActionBackoff.STABLE) && !now.isBeingPromoted()) {
      over.addAll(List.of(NodeAction.START, NodeAction.OFFER, NodeAction.RESUME));
    }
    // Whatever has started the server has turned it to the primary of that time.
    OptionalLong turned =
        followed.isEmpty() && next.published() > 0 ? OptionalLong.of(next.published()) : followed;
    return new RuleState(
        next,
        running,
        ImmutableMap.copyOf(Maps.filterKeys(attempts, action -> !over.contains(action))),
        changed,
        turned);
  }

  /** The memory after an action was chosen. */
  RuleState beginning(NodeAction action, String reason, long now) {
    if (action != NodeAction.FENCE) {
      Running begun = new Running(action, reason, now, history.published());
      return new RuleState(history, Optional.of(begun), attempts, changed, followed);
    }
    Map<NodeAction, Attempts> next = new HashMap<>(attempts);
    next.put(action, attempt(action, Result.FAILED, now));
    return new RuleState(history, running, ImmutableMap.copyOf(next), changed, followed);
  }

  boolean mayTry(NodeAction action, long now) {
    return !attempts.containsKey(action.countsAs()) || now - attemptsOf(action).next() >= 0;
  }

  Attempts attemptsOf(NodeAction action) {
    return attempts.getOrDefault(action.countsAs(), new Attempts(0, 0, Result.DONE));
  }
}
