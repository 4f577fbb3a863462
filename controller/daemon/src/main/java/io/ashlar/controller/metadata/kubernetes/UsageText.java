package io.ashlar.controller.metadata.kubernetes;

import io.ashlar.controller.state.VolumeUsage;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The used and stored bytes in a volume's status. Every write of a record carries over what its
 * resource shows; only a large change causes a write of its own. Thread-safe.
 */
final class UsageText {
  /** Bounds the load on the API server, whatever the number of volumes. */
  static final int WRITES_PER_REFRESH = 20;

  private static final double DRIFT_MIN = 0.05;

  /** Changes of nearly empty volumes are measured against this. */
  private static final long SCALE_BYTES_MIN = 20L << 20;

  private final Map<String, VolumeUsage> shown = new ConcurrentHashMap<>();
  private final Map<String, VolumeUsage> beingWritten = new ConcurrentHashMap<>();

  void seen(String key, GenericKubernetesResource resource) {
    if (resource.<Object>get("status", "usedBytes") instanceof Number used
        && resource.<Object>get("status", "storedBytes") instanceof Number stored) {
      shown.put(key, new VolumeUsage(used.longValue(), stored.longValue()));
    } else {
      forget(key);
    }
  }

  void forget(String key) {
    shown.remove(key);
  }

  /** The status fields; none until the volume has been sampled. */
  Map<String, Object> of(String key) {
    VolumeUsage usage = beingWritten.getOrDefault(key, shown.get(key));
    return usage == null
        ? Map.of()
        : Map.of(
            "usedBytes",
            usage.usedBytes(),
            "storedBytes",
            usage.storedBytes(),
            "used",
            rounded(usage.usedBytes()),
            "stored",
            rounded(usage.storedBytes()));
  }

  /** Rewrites the volumes whose status is furthest from its sample. */
  void refresh(Map<String, VolumeUsage> samples, Consumer<String> rewrite) {
    List<String> outdated =
        samples.entrySet().stream()
            .map(it -> Map.entry(it.getKey(), drift(shown.get(it.getKey()), it.getValue())))
            .filter(it -> it.getValue() >= DRIFT_MIN)
            .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
            .limit(WRITES_PER_REFRESH)
            .map(Map.Entry::getKey)
            .toList();
    for (String key : outdated) {
      beingWritten.put(key, samples.get(key));
      try {
        rewrite.accept(key);
      } finally {
        beingWritten.remove(key);
      }
    }
  }

  private static double drift(VolumeUsage oldOrNull, VolumeUsage now) {
    return oldOrNull == null
        ? 1
        : Math.max(
            drift(oldOrNull.usedBytes(), now.usedBytes()),
            drift(oldOrNull.storedBytes(), now.storedBytes()));
  }

  private static double drift(long old, long now) {
    return Math.abs(now - old) / (double) Math.max(old, SCALE_BYTES_MIN);
  }

  /** A Kubernetes quantity of at most four digits. */
  private static String rounded(long bytes) {
    long unit = 1L << 20;
    while (bytes / unit >= 9999) {
      unit <<= 10;
    }
    return VolumeText.quantity(Math.round((double) bytes / unit) * unit);
  }
}
