package io.ashlar.controller.state;

import io.ashlar.model.StoredAs;

/** Disks of a node as it last reported them. */
public record PoolState(
    @StoredAs(value = "name", identity = true) String name,
    @StoredAs("totalBytes") long totalBytes,
    @StoredAs("freeBytes") long freeBytes,
    @StoredAs("failed") boolean failed) {}
