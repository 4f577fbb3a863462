package io.ashlar.store.schedule;

/**
 * A disk's counts since it was opened, and the size of its map cache.
 *
 * @param mapLookups blocks looked up
 * @param mapMisses index pages read
 * @param bufferedUpdates the map updates that wait for their merge now
 * @param threadTransfers see {@link io.ashlar.env.Disk#threadTransfers}
 */
public record DiskActivity(
    long mapLookups,
    long mapMisses,
    long mapBytes,
    long mapLimitBytes,
    long bufferedUpdates,
    long threadTransfers,
    long syncs) {}
