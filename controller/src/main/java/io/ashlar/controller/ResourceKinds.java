package io.ashlar.controller;

import io.ashlar.controller.internal.declared.ClaimScheduleSpec;
import io.ashlar.controller.internal.declared.OperationSpec;
import io.ashlar.controller.internal.declared.SchedulePolicySpec;
import io.ashlar.controller.internal.resource.ResourceKind;
import java.util.List;

/**
 * The kinds whose definitions are generated. To add one, list it here and in the chart's
 * declared-resources.yaml, and run {@code ResourceDefinitionsTest} with {@code
 * -Dashlar.updateDocs=true}.
 */
final class ResourceKinds {
  static final List<ResourceKind<?, ?>> ALL =
      List.of(OperationSpec.KIND, ClaimScheduleSpec.KIND, SchedulePolicySpec.KIND);

  private ResourceKinds() {}
}
