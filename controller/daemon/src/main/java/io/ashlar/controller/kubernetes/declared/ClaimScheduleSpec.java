package io.ashlar.controller.kubernetes.declared;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.controller.platform.resource.ResourceKind;
import io.ashlar.controller.platform.resource.ResourceKind.Column;
import io.ashlar.controller.state.backup.ScheduleSpec;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import java.util.Optional;

/** The spec of an {@code AshlarClaimSchedule}: the fields of a schedule that a tenant may set. */
@ValidationRule(
    value =
        "self.cron.matches('^ *((CRON_)?TZ=[^ ]* +)?(@[a-zA-Z]+|@every [^ ]+|[^ @]+( +[^ ]+){4})"
            + " *$')",
    message = "cron must be five fields, a macro such as @daily, or an interval such as @every 10m")
@ValidationRule(
    value =
        "!(has(self.skipUnchanged) && self.skipUnchanged)"
            + " || !(has(self.target) || (has(self.group) && self.group))",
    message = "skipUnchanged applies only to snapshots that are not of a group")
public record ClaimScheduleSpec(
    @JsonPropertyDescription("Five fields, a macro such as @daily, or @every 10m.")
        @Required
        @Size(max = 256)
        String cron,
    @JsonPropertyDescription("Default: UTC.") @Size(max = 64) String timeZone,
    @JsonPropertyDescription(
            "A backup target that a policy allows for this namespace. Without one, the schedule"
                + " takes snapshots.")
        @Size(min = 1, max = 63)
        String target,
    @JsonPropertyDescription(
            "Selects claims by label, as kubectl -l does. Default: all claims of the namespace.")
        @Size(max = 1024)
        String selector,
    @JsonPropertyDescription("Takes all selected claims at one instant.") Boolean group,
    @JsonPropertyDescription("How many of the newest runs to keep. Default: 7.") @Min(1) @Max(900)
        Integer keep,
    @JsonPropertyDescription("Also keeps the newest run of each of this many hours.")
        @Min(0)
        @Max(899)
        Integer keepHourly,
    @JsonPropertyDescription("The same for days.") @Min(0) @Max(899) Integer keepDaily,
    @JsonPropertyDescription("The same for weeks.") @Min(0) @Max(899) Integer keepWeekly,
    @JsonPropertyDescription("The same for months.") @Min(0) @Max(899) Integer keepMonthly,
    @JsonPropertyDescription(
            "Deletes the snapshots or backups of a deleted claim after this time, such as 30d.")
        @Size(max = 32)
        String expireDeleted,
    @JsonPropertyDescription("Keeps no snapshot that equals the previous one.")
        Boolean skipUnchanged,
    @JsonPropertyDescription("Neither creates nor deletes anything.") Boolean suspend) {

  public static final ResourceKind<ClaimScheduleSpec, ClaimScheduleStatus> KIND =
      new ResourceKind<>(
          "AshlarClaimSchedule",
          true,
          1,
          "Recurring snapshots or backups of the claims in its namespace, within the limits of the"
              + " schedule policies.",
          ClaimScheduleSpec.class,
          ClaimScheduleStatus.class,
          List.of(
              Column.text("Cron", ".spec.cron"),
              Column.text("Target", ".spec.target"),
              Column.text("Ready", ".status.conditions[?(@.type==\"Ready\")].status"),
              new Column("Last", "date", ".status.lastRun"),
              Column.text("Message", ".status.message")));

  ScheduleSpec in(String namespace) {
    return new ScheduleSpec(
        cron,
        timeZone,
        target,
        namespace,
        selector,
        List.of(),
        group,
        keep,
        suspend,
        Optional.ofNullable(keepHourly),
        Optional.ofNullable(keepDaily),
        Optional.ofNullable(keepWeekly),
        Optional.ofNullable(keepMonthly),
        Optional.ofNullable(expireDeleted),
        Optional.ofNullable(skipUnchanged),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }
}
