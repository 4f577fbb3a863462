package io.ashlar.node.attach;

import io.ashlar.net.DataLoop;

/** A loop that serves volumes, and its coordinators. */
public record VolumeLoop(DataLoop loop, Coordinators coordinators) {}
