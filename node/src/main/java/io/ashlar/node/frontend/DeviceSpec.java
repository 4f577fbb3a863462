package io.ashlar.node.frontend;

import io.ashlar.block.BlockDevice;
import io.ashlar.model.VolumeId;
import java.util.concurrent.Executor;

/**
 * The block device to provide for an attachment.
 *
 * @param sectorBytes the logical block size
 * @param device serves the requests; called on {@code loop} only
 */
public record DeviceSpec(
    VolumeId volume,
    long generation,
    long sizeBytes,
    int sectorBytes,
    boolean readOnly,
    BlockDevice device,
    Executor loop) {}
