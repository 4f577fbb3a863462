package io.ashlar.controller.metadata.kubernetes;

import io.ashlar.controller.state.HealthReport;
import io.ashlar.controller.state.RecordCodec;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSummary;
import io.ashlar.controller.state.VolumeSummary.State;
import io.ashlar.model.NodeId;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** What {@code kubectl get ashlarvolumes} shows of a volume. */
final class VolumeText implements StatusText {
  private static final RecordCodec<VolumeRecord> CODEC = new RecordCodec<>(VolumeRecord.class);
  private static final String[] UNITS = {"", "Ki", "Mi", "Gi", "Ti", "Pi"};

  /** What each resource shows now, by key. */
  private final Map<String, Shown> shown = new ConcurrentHashMap<>();

  final UsageText usage = new UsageText();

  private volatile Function<VolumeRecord, HealthReport> health =
      record -> HealthReport.of(record, _ -> true, List.of());

  /** The part of the status that can change without the record. */
  private record Shown(Object copies, Object message) {}

  void judgeBy(Function<VolumeRecord, HealthReport> next) {
    health = next;
  }

  void seen(String key, GenericKubernetesResource resource) {
    usage.seen(key, resource);
    shown.put(key, new Shown(resource.get("status", "copies"), resource.get("status", "message")));
  }

  void forget(String key) {
    shown.remove(key);
    usage.forget(key);
  }

  /** Each state has its own message, so the message stands for both. */
  boolean isOutdated(String key, HealthReport report) {
    Shown now = shown.get(key);
    return now != null && !now.equals(new Shown(copies(report), report.message()));
  }

  private static String copies(HealthReport report) {
    return report.available() + "/" + report.copies();
  }

  @Override
  public Map<String, Object> of(String value) {
    VolumeRecord record = CODEC.read(value);
    VolumeSummary summary = VolumeSummary.of(record);
    HealthReport report = health.apply(record);
    Map<String, Object> text = new LinkedHashMap<>();
    text.put("id", record.id().value());
    text.put("size", quantity(record.spec().sizeBytes()));
    text.putAll(usage.of(VolumeKeys.ofName(record.spec().name())));
    text.put("copies", copies(report));
    text.put("node", summary.node().map(NodeId::value).orElse(""));
    record.key().ifPresent(key -> text.put("key", key.wrappedBy()));
    State state = report.state();
    text.put("state", report.stateText());
    record.spec().claim().ifPresent(claim -> text.put("claim", claim.qualifiedName()));
    text.put("message", report.message());
    text.put(
        "conditions",
        List.of(
            condition("Writable", state.writable(), report),
            condition("InSync", report.isInSync(), report)));
    return text;
  }

  private static Map<String, Object> condition(String type, boolean holds, HealthReport report) {
    Map<String, Object> condition = new LinkedHashMap<>();
    condition.put("type", type);
    condition.put("status", holds ? "True" : "False");
    condition.put("reason", report.state().text());
    condition.put("message", report.message());
    return condition;
  }

  /** In the largest unit that tells it exactly. */
  static String quantity(long bytes) {
    long left = bytes;
    int unit = 0;
    while (left != 0 && left % 1024 == 0 && unit < UNITS.length - 1) {
      left /= 1024;
      unit++;
    }
    return left + UNITS[unit];
  }
}
