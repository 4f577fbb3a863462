package io.ashlar.controller.volume;

import io.ashlar.labels.ClaimMetadata;
import java.util.Optional;

/**
 * Where a new claim gets its data from.
 *
 * @param point the id of the backup, volume or cluster that its user has chosen
 */
public record RestoreFrom(String target, Optional<String> point, Optional<ClaimMetadata> claim) {}
