package io.ashlar.cli.bench;

/**
 * One workload's figures.
 *
 * @param bottleneck the controller's diagnosis during the workload; empty if there is none
 */
public record BenchResult(
    String workload,
    long iops,
    long bytesPerSecond,
    long p50Micros,
    long p99Micros,
    String bottleneck) {
  public BenchResult withBottleneck(String summary) {
    return new BenchResult(workload, iops, bytesPerSecond, p50Micros, p99Micros, summary);
  }
}
