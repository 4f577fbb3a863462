package io.ashlar.controller.state;

/**
 * The space of one replica, as sampled from its node. Not part of the volume's record.
 *
 * @param usedBytes written by the application
 * @param storedBytes the same after compression
 */
public record VolumeUsage(long usedBytes, long storedBytes) {}
