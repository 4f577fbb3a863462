package io.ashlar.controller.kubernetes.declared;

import io.ashlar.controller.cluster.tenancy.TenantLimits;
import io.ashlar.controller.platform.resource.Declared;
import io.ashlar.controller.platform.resource.DeclaredResources;
import io.ashlar.controller.state.RefusedException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Derives a namespace's {@link TenantLimits} from the policies: the highest that any grants. */
public record TenantPolicies(DeclaredResources resources) {
  public TenantLimits of(String namespace) {
    List<Declared<SchedulePolicySpec, Void>> policies =
        resources
            .list(SchedulePolicySpec.KIND)
            .orElseThrow(() ->
                new RefusedException(
                    RefusedException.Kind.UNREACHABLE,
                    "the controller cannot list the AshlarSchedulePolicies"));
    return limits(policies.stream().map(Declared::spec).toList(), namespace);
  }

  static TenantLimits limits(List<SchedulePolicySpec> policies, String namespace) {
    List<SchedulePolicySpec> own = policies.stream().filter(it -> it.covers(namespace)).toList();
    List<List<String>> targets = given(own, SchedulePolicySpec::targets).toList();
    TenantLimits defaults = TenantLimits.DEFAULT;
    return new TenantLimits(
        given(own, SchedulePolicySpec::maxSnapshots)
            .reduce(Math::max)
            .orElse(defaults.snapshotsMax()),
        given(own, SchedulePolicySpec::maxBackups).reduce(Math::max).orElse(defaults.backupsMax()),
        targets.isEmpty()
            ? Optional.empty()
            : Optional.of(targets.stream().flatMap(List::stream).distinct().toList()));
  }

  private static <T> Stream<T> given(
      List<SchedulePolicySpec> policies, Function<SchedulePolicySpec, T> field) {
    return policies.stream().map(field).filter(Objects::nonNull);
  }
}
