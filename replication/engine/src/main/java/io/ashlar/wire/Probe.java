package io.ashlar.wire;

/**
 * Asks a replica whether its disks make progress. The detail of the response is how long one has
 * completed nothing, in nanoseconds, or -1 if they have no work. It needs no epoch.
 */
public record Probe(long request) implements Message {}
