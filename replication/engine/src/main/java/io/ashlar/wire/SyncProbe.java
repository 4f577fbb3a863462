package io.ashlar.wire;

/**
 * Asks how long a durable write takes on a replica's slowest disk. The response is {@link
 * Message.Done}, with the nanoseconds, or with 0 if the replica has not measured any.
 */
public record SyncProbe(long request) implements Message {}
