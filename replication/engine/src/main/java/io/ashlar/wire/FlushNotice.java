package io.ashlar.wire;

/**
 * Tells a replica that every in-sync member has synced up to this version; 0 only asks. The replica
 * ignores the version unless it has promised the epoch. The detail of the response is the highest
 * version that it has been told.
 *
 * @param sizeBytes of the volume, since a replica from an image may have missed an expansion
 */
public record FlushNotice(long request, int epoch, long version, long sizeBytes)
    implements Message {}
