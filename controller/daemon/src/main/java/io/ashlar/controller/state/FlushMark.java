package io.ashlar.controller.state;

import io.ashlar.model.StoredAs;
import io.ashlar.model.VolumeId;

/** A coordinator's report that every in-sync replica of a volume has durably reached a version. */
public record FlushMark(
    @StoredAs(value = "volume", identity = true) VolumeId volume,
    @StoredAs("version") long version) {}
