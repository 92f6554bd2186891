package io.ec2cluster.testing.standin;

import static org.junit.jupiter.api.extension.ConditionEvaluationResult.disabled;
import static org.junit.jupiter.api.extension.ConditionEvaluationResult.enabled;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A test, or all tests of a class, that take long and share most of their code with others. Each
 * belongs to one of six shares, by its name: see {@link Share}.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(InRotation.Condition.class)
public @interface InRotation {
  /** Among how many shares these tests are divided. */
  int SHARES = 6;

  /** Skips the tests of the other shares. */
  final class Condition implements ExecutionCondition {
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
      return context.getTestMethod().map(test -> isDue(context, test)).orElse(true)
          ? enabled("in this share")
          : disabled("in another share; -Pfull runs all");
    }

    private static boolean isDue(ExtensionContext context, Method test) {
      String name = context.getRequiredTestClass().getSimpleName() + "#" + test.getName();
      return Share.isDue(name, test.getName().hashCode(), SHARES);
    }
  }
}
