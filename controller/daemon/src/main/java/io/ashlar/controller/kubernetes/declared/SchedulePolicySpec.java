package io.ashlar.controller.kubernetes.declared;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.controller.platform.resource.ResourceKind;
import io.ashlar.controller.platform.resource.ResourceKind.Column;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;

/** The spec of an {@code AshlarSchedulePolicy}. */
@ValidationRule(
    value = "!has(self.minInterval) || self.minInterval.matches('^[1-9][0-9]{0,3}[smhd]$')",
    message = "minInterval must be a number with one of the units s, m, h and d, such as 15m")
public record SchedulePolicySpec(
    @JsonPropertyDescription("The namespaces that it applies to. A trailing * matches any suffix.")
        @Required
        @Size(min = 1, max = 1000)
        List<String> namespaces,
    @JsonPropertyDescription(
            "The backup targets that they may use. Default: none for schedules, and the only"
                + " writable target for single backups.")
        @Size(max = 100)
        List<String> targets,
    @JsonPropertyDescription("The shortest time between two runs. Default: 15m.") @Size(max = 8)
        String minInterval,
    @JsonPropertyDescription("The largest sum of keep and its tiers in one schedule. Default: 100.")
        @Min(1)
        @Max(900)
        Integer maxKeep,
    @JsonPropertyDescription("How many schedules each namespace may have. Default: 5.")
        @Min(0)
        @Max(100)
        Integer maxSchedules,
    @JsonPropertyDescription(
            "How many snapshots a claim may have, apart from those of schedules, before a tenant"
                + " gets no further one. Default: 100.")
        @Min(0)
        @Max(1000)
        Integer maxSnapshots,
    @JsonPropertyDescription(
            "How many backups of a claim tenants may keep, apart from those of schedules. Default:"
                + " 20.")
        @Min(0)
        @Max(1000)
        Integer maxBackups) {

  public static final ResourceKind<SchedulePolicySpec, Void> KIND =
      new ResourceKind<>(
          "AshlarSchedulePolicy",
          false,
          2,
          "What the tenants of some namespaces may snapshot and back up. A schedule runs if one"
              + " policy for its namespace allows all of it. A namespace without a policy gets the"
              + " defaults.",
          SchedulePolicySpec.class,
          Void.class,
          List.of(
              Column.text("Namespaces", ".spec.namespaces"),
              Column.text("Targets", ".spec.targets"),
              Column.text("Interval", ".spec.minInterval")));

  boolean covers(String namespace) {
    return namespaces.stream()
        .anyMatch(it ->
            it.endsWith("*")
                ? namespace.startsWith(it.substring(0, it.length() - 1))
                : namespace.equals(it));
  }
}
