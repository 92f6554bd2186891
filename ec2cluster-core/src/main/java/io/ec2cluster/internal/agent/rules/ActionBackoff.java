package io.ec2cluster.internal.agent.rules;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import com.google.common.collect.Comparators;
import io.ec2cluster.internal.os.threads.Backoff;
import java.time.Duration;

/** How long the agent pauses before it tries an action again. */
final class ActionBackoff {
  /** The longest wait until an action that has not failed may be chosen again. */
  private static final Duration SHORTLY = ofSeconds(1);

  /** A server that has run for so long is not in a loop of crashes. */
  static final Duration STABLE = Duration.ofMinutes(1);

  private ActionBackoff() {}

  /** The pause after so many attempts, which doubles with each from the first to the longest. */
  static Duration after(NodeAction action, int attempts) {
    return switch (action) {
      case WAIT, CANCEL -> Duration.ZERO;
      case PROMOTE -> Backoff.delay(ofMillis(100), ofSeconds(2), attempts);
      case HAND_OVER, RESTART, RUN_TASK -> Backoff.delay(ofMillis(100), ofSeconds(30), attempts);
      case FOLLOW_SUCCESSOR -> Backoff.delay(ofSeconds(1), ofSeconds(5), attempts);
      case DISARM -> Backoff.delay(ofSeconds(1), ofSeconds(30), attempts);
      case FENCE -> Backoff.delay(ofSeconds(2), ofSeconds(2), attempts);
      case START -> Backoff.delay(ofSeconds(2), ofSeconds(120), attempts);
      case DEMOTE, TAKE_OFFER, WITHDRAW, OFFER, FOLLOW, BRING_BACK ->
          Backoff.delay(ofSeconds(5), ofSeconds(60), attempts);
      case REJOIN, COPY, REMEMBER, FORGET, RECORD_TAKEOVER ->
          Backoff.delay(ofSeconds(5), ofSeconds(300), attempts);
      case RESIGN -> Backoff.delay(ofSeconds(20), ofSeconds(20), attempts);
      case RESUME -> Backoff.delay(ofSeconds(10), ofSeconds(60), attempts);
      case REPAIR -> Backoff.delay(ofSeconds(10), ofSeconds(120), attempts);
    };
  }

  /** The pause after an attempt that has not failed. */
  static Duration withoutFailure(NodeAction action) {
    return Comparators.min(SHORTLY, after(action, 1));
  }
}
