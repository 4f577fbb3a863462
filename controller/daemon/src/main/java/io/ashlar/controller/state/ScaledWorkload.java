package io.ashlar.controller.state;

import io.ashlar.model.StoredAs;

/**
 * A workload that is scaled down to release a claim.
 *
 * @param reference as for kubectl, such as {@code statefulset/db}
 * @param replicas before it was stopped
 * @param stoppedReplicas the highest number at which no pod uses the claim
 */
public record ScaledWorkload(
    @StoredAs(value = "namespace", identity = true) String namespace,
    @StoredAs(value = "reference", identity = true) String reference,
    @StoredAs("replicas") int replicas,
    @StoredAs("stoppedReplicas") int stoppedReplicas) {}
