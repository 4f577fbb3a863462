package io.ashlar.cli.migrate;

/**
 * The user's choices. An empty string is an option that was not given.
 *
 * @param size a Kubernetes quantity
 * @param copyOnly whether to end before the workload is stopped
 */
public record MigrationRequest(
    String storageClass, String size, String sectorSize, boolean copyOnly) {}
