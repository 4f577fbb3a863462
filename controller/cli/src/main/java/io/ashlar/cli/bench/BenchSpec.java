package io.ashlar.cli.bench;

import java.time.Duration;
import java.util.Map;

/**
 * What to measure.
 *
 * @param name of the scratch volume or its Job
 * @param storageClass only on Kubernetes
 * @param node only on Kubernetes; empty to let the scheduler choose
 * @param each the duration of a workload
 */
public record BenchSpec(
    String name,
    String storageClass,
    String node,
    long sizeBytes,
    Duration each,
    Map<String, String> parameters) {}
