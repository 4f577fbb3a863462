package io.ashlar.controller.status;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.ashlar.model.IndexReserve;
import io.ashlar.model.VolumeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state of the cluster at a glance; status.yaml describes the fields.
 *
 * @param findings most severe first, each with all its volumes
 * @param oldestProvenRestoreAt null if no volume has passed a drill
 * @param namespaces those that a tenant's report is limited to; empty for the whole cluster
 */
public record Status(
    String health,
    String summary,
    Volumes volumes,
    Nodes nodes,
    Capacity capacity,
    List<Finding> findings,
    String oldestProvenRestoreAt,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> namespaces) {
  public record Volumes(int total, Map<String, Long> byState) {}

  public record Nodes(int total, long reachable) {}

  public record Capacity(
      long totalBytes,
      long freeBytes,
      long provisionedBytes,
      List<ClassCapacity> classes,
      Optional<Long> roomBytes) {
    @JsonProperty
    public long reservedBytes() {
      return IndexReserve.bytes(totalBytes, freeBytes);
    }
  }

  public record ClassCapacity(
      String name, int nodes, long totalBytes, long freeBytes, long provisionedBytes) {}

  public List<Finding> findingsAbout(VolumeId volume) {
    return findings.stream()
        .filter(
            it -> it.volumes().stream().anyMatch(subject -> subject.id().equals(volume.value())))
        .toList();
  }

  /** See {@link Finding#abbreviated}. */
  public Status abbreviated() {
    return new Status(
        health,
        summary,
        volumes,
        nodes,
        capacity,
        findings.stream().map(Finding::abbreviated).toList(),
        oldestProvenRestoreAt,
        namespaces);
  }
}
