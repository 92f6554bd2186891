package io.ec2cluster.testing.standin;

import static org.junit.jupiter.api.extension.ConditionEvaluationResult.disabled;
import static org.junit.jupiter.api.extension.ConditionEvaluationResult.enabled;
import static org.junit.platform.commons.support.AnnotationSupport.findAnnotatedMethods;
import static org.junit.platform.commons.support.AnnotationSupport.findAnnotation;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import java.util.List;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.HierarchyTraversalMode;

/**
 * A test, or all tests of a class, that take long and share most of their code with others. Each
 * belongs to one of twelve shares: see {@link Share}.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(InRotation.Condition.class)
public @interface InRotation {
  /** Among how many shares these tests are divided. */
  int SHARES = 12;

  /** Each test's name chooses its share. */
  int BY_NAME = -1;

  /** From 0 to 11. For tests that have a costly set-up in common, and to even the shares out. */
  int share() default BY_NAME;

  /** Skips the tests of the other shares, and the set-up of a class that has none in this one. */
  final class Condition implements ExecutionCondition {
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
      Class<?> owner = context.getRequiredTestClass();
      List<Method> tests =
          context
              .getTestMethod()
              .map(List::of)
              .orElseGet(
                  () ->
                      findAnnotatedMethods(owner, Testable.class, HierarchyTraversalMode.TOP_DOWN));
      return tests.stream().anyMatch(test -> isDue(owner, test))
          ? enabled("in this share")
          : disabled("in another share; -Pfull runs all");
    }

    private static boolean isDue(Class<?> owner, Method test) {
      int share =
          findAnnotation(test, InRotation.class)
              .or(() -> findAnnotation(owner, InRotation.class))
              .map(InRotation::share)
              .orElse(BY_NAME);
      String name = owner.getSimpleName() + "#" + test.getName();
      return Share.isDue(name, share == BY_NAME ? test.getName().hashCode() : share, SHARES);
    }
  }
}
