package io.ashlar.controller.internal.diagnosis;

import java.util.List;

/** Where a volume's requests spend their time; diagnosis.yaml describes the fields. */
public record Diagnosis(String bottleneck, String summary, Measurement measurement) {
  /** Latencies are means for one request. */
  public record Measurement(
      long windowNanos,
      long requests,
      long bytes,
      long latencyNanos,
      long limitNanos,
      long fairQueueNanos,
      long queueNanos,
      long oldestRequestNanos,
      List<Replica> replicas) {}

  public record Replica(
      String node,
      long requests,
      long linkNanos,
      long storeNanos,
      List<Device> disks,
      List<Competitor> competitors) {
    long totalNanos() {
      return requests * (linkNanos + storeNanos);
    }
  }

  public record Device(String path, long requests, long latencyNanos, long oldestRequestNanos) {}

  /** Other work in a replica's pool. */
  public record Competitor(String name, boolean background, long requests, long bytes) {
    long load() {
      return Diagnosis.load(requests, bytes);
    }
  }

  /** In the units of the disk scheduler: one for a request, and one for each 64 KiB. */
  static long load(long requests, long bytes) {
    return requests + (bytes >> 16);
  }
}
