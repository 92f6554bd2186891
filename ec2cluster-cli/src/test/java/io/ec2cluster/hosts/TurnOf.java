package io.ec2cluster.hosts;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * One engine's variant of a long test. It runs if that engine is in {@link Engine#sample}: Postgres
 * with odd seeds, Redis with even ones, and both in the exhaustive run.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(TurnOf.Condition.class)
@interface TurnOf {
  Engine value();

  /** Skips the variants of the other engine. */
  final class Condition implements ExecutionCondition {
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
      return AnnotationSupport.findAnnotation(context.getElement(), TurnOf.class)
          .filter(turn -> !Engine.sample().contains(turn.value()))
          .map(turn -> ConditionEvaluationResult.disabled("its turn comes with the next seed"))
          .orElseGet(() -> ConditionEvaluationResult.enabled("it is its turn"));
    }
  }
}
