package io.ashlar.sanity.kubernetes;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Declares that a scenario controls the machines, so that only our test cluster runs it. */
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(NeedsMachines.Condition.class)
@interface NeedsMachines {
  /** What it does to them, such as "powers nodes off". */
  String value();

  /** Skips the scenario on any other cluster. */
  final class Condition implements ExecutionCondition {
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
      String reason = context.getRequiredTestClass().getAnnotation(NeedsMachines.class).value();
      return KubernetesScenario.namedCluster().hasMachines()
          ? ConditionEvaluationResult.enabled(reason)
          : ConditionEvaluationResult.disabled("needs the test cluster: it " + reason);
    }
  }
}
