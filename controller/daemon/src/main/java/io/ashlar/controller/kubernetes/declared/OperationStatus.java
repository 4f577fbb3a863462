package io.ashlar.controller.kubernetes.declared;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.controller.platform.resource.Condition;
import java.util.List;

/** The status of an {@code AshlarOperation}. */
public record OperationStatus(
    @JsonPropertyDescription("rewind, replace, restore, restoreClaims or branch.") String action,
    @JsonPropertyDescription(
            "Pending, Running, Succeeded, Failed, Cancelled, Skipped or OutcomeUnknown.")
        String phase,
    @JsonPropertyDescription("What it is doing or waiting for, or why it did not succeed.")
        String message,
    @JsonPropertyDescription("Its ID for ashlar operation get and cancel, if it has one.")
        String operation,
    @JsonPropertyDescription("The command that reverses it.") String undo,
    @JsonPropertyDescription(
            "Finished is True after any outcome. Succeeded is True or False once the outcome is"
                + " known.")
        List<Condition> conditions) {}
