package io.ashlar.controller.kubernetes.declared;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.controller.platform.resource.Condition;
import java.util.List;

/** The status of an {@code AshlarClaimSchedule}. */
public record ClaimScheduleStatus(
    @JsonPropertyDescription(
            "Its name in ashlar schedule list, with which its snapshots and backups begin.")
        String schedule,
    @JsonPropertyDescription("When it last ran.") String lastRun,
    @JsonPropertyDescription("When it runs next.") String nextRun,
    @JsonPropertyDescription("Why the spec was refused, or what went wrong in the last run.")
        String message,
    @JsonPropertyDescription("Ready is True while this spec is in effect.")
        List<Condition> conditions) {}
