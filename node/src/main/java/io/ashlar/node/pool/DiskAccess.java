package io.ashlar.node.pool;

import io.ashlar.disk.DiscardMode;
import io.ashlar.net.DataLoop;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * How a node drives its disks.
 *
 * @param loops assigns a disk its disk loop, on any thread; empty if the node has none
 */
public record DiskAccess(DiscardMode discard, Optional<Supplier<DataLoop>> loops) {}
