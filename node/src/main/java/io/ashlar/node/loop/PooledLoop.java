package io.ashlar.node.loop;

import io.ashlar.block.AlignedPool;
import io.ashlar.net.DataLoop;

/** A data loop and the payload pool that only it may use. */
public record PooledLoop(DataLoop loop, AlignedPool pool) {}
