package io.ashlar.controller.platform.orchestrator;

import java.util.Optional;

/**
 * Everything that the controller can ask of the orchestrator.
 *
 * @param guards empty if drain protection is off
 */
public record Orchestrator(
    Machines machines,
    Workloads workloads,
    Optional<DrainGuards> guards,
    Events.Sink events,
    Claims claims) {}
