package io.ashlar.sanity.backup;

import static io.ashlar.sanity.backup.ModelledVolume.BLOCK;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.ashlar.csi.v1.BlockMetadata;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.sanity.soak.FaultTimeline;
import io.ashlar.sanity.soak.RetryingApi;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** The snapshots of one {@link HistoryRun}, and the clones, rollbacks and deltas made of them. */
final class HistorySnapshots {
  private final HistoryFamily family;
  private final FaultTimeline faults;
  private final RetryingApi api;
  private final Random random;
  private final SnapshotClient metadata;
  private final List<HistoryPoint> snapshots = new ArrayList<>();
  private final Map<ModelledVolume, HistoryPoint> toolCopies = new HashMap<>();

  HistorySnapshots(HistoryFamily family, SnapshotClient metadata) {
    this.family = family;
    this.faults = family.faults;
    this.api = family.api;
    this.random = family.random;
    this.metadata = metadata;
  }

  List<HistoryPoint> all() {
    return List.copyOf(snapshots);
  }

  void take(ModelledVolume volume) throws Exception {
    snapshots.add(snapshot(volume));
  }

  /** Of the volume or of any snapshot. */
  ModelledVolume anyClone(ModelledVolume volume) throws Exception {
    return snapshots.isEmpty() || random.nextBoolean()
        ? cloneOf(volume)
        : cloneOf(family.pick(snapshots));
  }

  void readAndDeleteAll() throws Exception {
    for (HistoryPoint snapshot : snapshots) {
      family.delete(cloneOf(snapshot));
      faults.retry(() -> snapshot.volume.csi.deleteSnapshot(snapshot.id));
    }
  }

  private HistoryPoint snapshot(ModelledVolume volume) throws Exception {
    String name = family.name();
    return new HistoryPoint(
        faults.call(() -> volume.csi.takeSnapshot(name)), volume, volume.content());
  }

  void deleteAny() throws Exception {
    if (!snapshots.isEmpty()) {
      HistoryPoint snapshot = snapshots.remove(random.nextInt(snapshots.size()));
      faults.retry(() -> snapshot.volume.csi.deleteSnapshot(snapshot.id));
    }
  }

  private ModelledVolume cloneOf(ModelledVolume source) throws Exception {
    CreateVolumeRequest.Builder request = family.request(source.blocks() * BLOCK);
    request.getVolumeContentSourceBuilder().getVolumeBuilder().setVolumeId(source.csi.id());
    return family.verified("clone", family.create(request, source.content()));
  }

  private ModelledVolume cloneOf(HistoryPoint snapshot) throws Exception {
    CreateVolumeRequest.Builder request = family.request(snapshot.content.length);
    request.getVolumeContentSourceBuilder().getSnapshotBuilder().setSnapshotId(snapshot.id);
    return family.verified("snapshot", family.create(request, snapshot.content.clone()));
  }

  private HistoryPoint earlierPoint(ModelledVolume volume) throws Exception {
    List<HistoryPoint> own = snapshots.stream().filter(it -> it.volume == volume).toList();
    HistoryPoint point = own.isEmpty() ? snapshot(volume) : family.pick(own);
    if (own.isEmpty()) {
      snapshots.add(point);
      family.write(volume);
    }
    return point;
  }

  /** The safety snapshot stays, so a later rollback can undo this one. */
  void rollBack(ModelledVolume volume) throws Exception {
    HistoryPoint point = earlierPoint(volume);
    snapshots.add(snapshot(volume));
    volume.detach();
    api.send("PATCH", "/volumes/" + volume.name, Map.of("rollbackTo", point.id));
    volume.expect(point.content, volume.blocks() * BLOCK);
    volume.attach(family.liveNode());
    volume.extendFile();
    family.verified("rewind", volume);
  }

  /** The controller takes the safety snapshot. A rewind that fails must leave the old data. */
  void rewind(ModelledVolume volume) throws Exception {
    HistoryPoint point = earlierPoint(volume);
    volume.detach();
    Instant begun = Instant.now();
    String path = "/volumes/" + volume.name + "/rewind";
    JsonNode previous = api.get(path).path("requested");
    api.sendOnce(
        "POST",
        path,
        Map.of("to", point.id),
        () -> !api.get(path).path("requested").equals(previous));
    JsonNode rewind = api.awaitState(path, "done|pending|failed");
    JsonNode safety =
        rewind.has("safetySnapshot")
            ? api.get("/snapshots/" + rewind.get("safetySnapshot").asText())
            : MissingNode.getInstance();
    if (safety.has("id")) {
      snapshots.add(new HistoryPoint(safety.get("id").asText(), volume, volume.content()));
    }
    if (rewind.has("failure")) {
      assertThat(faults.since(begun)).as("faults that explain %s", rewind).isNotEmpty();
    } else {
      assertThat(safety.has("id")).as("the safety snapshot of %s exists", rewind).isTrue();
      volume.expect(point.content, volume.blocks() * BLOCK);
    }
    volume.attach(family.liveNode());
    volume.extendFile();
    family.verified(rewind.has("failure") ? "failed rewind" : "rewind", volume);
  }

  /** As a backup tool does: copies only the listed blocks, and then deletes its snapshot. */
  void copyChanges(ModelledVolume volume) throws Exception {
    HistoryPoint now = snapshot(volume);
    toolCopies.keySet().retainAll(family.volumes); // each entry holds two copies of the data
    HistoryPoint base = toolCopies.put(volume, now);
    byte[] copy = Arrays.copyOf(base == null ? new byte[0] : base.content, now.content.length);
    for (BlockMetadata range :
        faults.call(
            () -> base == null ? metadata.allocated(now.id) : metadata.delta(base.id, now.id))) {
      int offset = (int) range.getByteOffset();
      System.arraycopy(now.content, offset, copy, offset, (int) range.getSizeBytes());
    }
    ModelledVolume.assertSame("a copy of the changed blocks of " + now.id, copy, now.content);
    family.compared(base == null ? "allocated" : "delta", 1);
    faults.retry(() -> volume.csi.deleteSnapshot(now.id));
  }
}
