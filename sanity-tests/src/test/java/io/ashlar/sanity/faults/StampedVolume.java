package io.ashlar.sanity.faults;

import static io.ashlar.model.Blocks.BLOCK_BYTES;
import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.sanity.cluster.Beside;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.NbdExport;
import io.ashlar.sanity.soak.FaultTimeline;
import io.ashlar.sanity.soak.RetryingApi;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A raw volume and its {@link BlockStamps}, used through its node's NBD socket. Each change ends
 * with a flush, and is repeated whole after a fault, so the model is exact between changes.
 */
final class StampedVolume {
  private static final Map<String, String> KEY = Map.of("encryption-key", "A".repeat(43) + "=");

  /** What a volume passes on to its clones. */
  record Kind(int mebibytes, String compression, boolean encrypted) {}

  record Snapshot(String id, StampedVolume volume, BlockStamps content) {}

  /** The caller has to free space: waiting for a fault to end would not. */
  static final class NoRoomException extends Exception {
    NoRoomException(StatusRuntimeException refusal) {
      super(refusal.getMessage(), refusal);
    }
  }

  private record Range(int first, int count) {}

  private interface Io {
    void run(NbdExport export) throws IOException;
  }

  private final RetryingApi api;
  private final FaultTimeline faults;
  private final String node;
  private final Kind kind;
  private final CsiVolume csi;
  private BlockStamps content;
  private Instant attachedAt = Instant.MIN;

  private StampedVolume(
      RetryingApi api,
      String node,
      Kind kind,
      CreateVolumeRequest.Builder request,
      BlockStamps content)
      throws Exception {
    this.api = api;
    this.faults = api.faults();
    this.node = node;
    this.kind = kind;
    this.content = content;
    request
        .addVolumeCapabilities(CsiVolume.capability(CsiVolume.BLOCK))
        .putAllSecrets(kind.encrypted ? KEY : Map.of())
        .putParameters("ashlar.io/encryption", Boolean.toString(kind.encrypted))
        .putParameters("ashlar.io/compression", kind.compression)
        .getCapacityRangeBuilder()
        .setRequiredBytes((long) content.blocks() * BLOCK_BYTES);
    this.csi = callForSpace(() -> CsiVolume.create(api.cluster(), request));
    attach();
  }

  static StampedVolume create(RetryingApi api, String node, String name, Kind kind)
      throws Exception {
    BlockStamps empty = new BlockStamps((kind.mebibytes << 20) / BLOCK_BYTES);
    return new StampedVolume(
        api, node, kind, CreateVolumeRequest.newBuilder().setName(name), empty);
  }

  /**
   * @param mode full or linked
   */
  static StampedVolume cloneOf(Snapshot snapshot, String node, String name, String mode)
      throws Exception {
    CreateVolumeRequest.Builder request =
        CreateVolumeRequest.newBuilder()
            .setName(name)
            .putParameters("ashlar.io/clone-mode", mode)
            .putParameters("ashlar.io/keep-deleted", "0"); // the trash would hold the space
    request.getVolumeContentSourceBuilder().getSnapshotBuilder().setSnapshotId(snapshot.id);
    StampedVolume source = snapshot.volume;
    return new StampedVolume(source.api, node, source.kind, request, snapshot.content.copy());
  }

  String id() {
    return csi.id();
  }

  boolean isEncrypted() {
    return kind.encrypted;
  }

  int mebibytes() {
    return kind.mebibytes;
  }

  BlockStamps content() {
    return content;
  }

  /** Writes one or two blocks at each of so many random places. */
  void scatter(int writes, RandomGenerator random) throws Exception {
    write(
        random
            .ints(writes, 0, content.blocks() - 1)
            .mapToObj(first -> new Range(first, first % 8 == 0 ? 2 : 1))
            .toList(),
        random);
  }

  /** Writes up to so many extents that begin with a hole, in address order. */
  void fill(int extents, RandomGenerator random) throws Exception {
    write(
        IntStream.iterate(0, first -> first < content.blocks(), first -> first + EXTENT_BLOCKS)
            .filter(content::isHole)
            .limit(extents)
            .mapToObj(first -> new Range(first, EXTENT_BLOCKS))
            .toList(),
        random);
  }

  /** Overlapping writes carry the same bytes, so their order does not matter. */
  private void write(List<Range> ranges, RandomGenerator random) throws Exception {
    ranges.forEach(it -> content.write(it.first, it.count, random));
    use(export -> {
      for (Range range : ranges) {
        export.write((long) range.first * BLOCK_BYTES, content.bytes(range.first, range.count));
      }
      export.flush();
    });
  }

  void trim(int first, int count) throws Exception {
    content.trim(first, count);
    use(export -> {
      export.trim((long) first * BLOCK_BYTES, count * BLOCK_BYTES);
      export.flush();
    });
  }

  Snapshot snapshot(String name) throws Exception {
    return new Snapshot(callForSpace(() -> csi.takeSnapshot(name)), this, content.copy());
  }

  void deleteSnapshot(Snapshot snapshot) throws Exception {
    faults.retry(() -> csi.deleteSnapshot(snapshot.id));
  }

  void rollBack(Snapshot snapshot) throws Exception {
    detach();
    api.send("PATCH", "/volumes/" + id(), Map.of("rollbackTo", snapshot.id));
    content = snapshot.content.copy();
    attach();
  }

  void verify(String what) throws Exception {
    use(export -> content.assertHeldBy(export, "%s (%s on %s)".formatted(what, id(), node)));
  }

  void delete() throws Exception {
    detach();
    faults.retry(csi::delete);
  }

  void attach() throws Exception {
    attachedAt = Instant.now();
    faults.retry(() -> csi.attach(node));
    faults.retry(() -> csi.stage(node));
  }

  void detach() throws Exception {
    faults.retry(() -> csi.unstage(node));
    faults.retry(() -> csi.detach(node));
  }

  private <T> T callForSpace(Callable<T> creation) throws Exception {
    return faults.call(() -> {
      try {
        return creation.call();
      } catch (StatusRuntimeException failed) {
        boolean full = failed.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED;
        throw full ? new NoRoomException(failed) : failed;
      }
    });
  }

  /** Repeats idempotent I/O, but only if a fault explains its failure. */
  private void use(Io io) throws Exception {
    Instant end = Instant.now().plus(FaultTimeline.TIMEOUT);
    while (true) {
      Instant begun = Instant.now();
      try {
        useOnce(io);
        return;
      } catch (IOException failed) {
        if (Instant.now().isAfter(end)) {
          throw failed;
        } else if (faults.mayHaveEndedAttachment(node, attachedAt)) {
          detach();
          attach();
        } else if (faults.since(begun).isEmpty()) {
          throw failed;
        } else {
          Thread.sleep(500); // a killed daemon closes the socket, and keeps the attachment
        }
      }
    }
  }

  /** On another thread, because the socket has no timeout. */
  private void useOnce(Io io) throws Exception {
    try {
      Beside.begin(
              () -> {
                try (NbdExport export = new NbdExport(api.cluster(), node, id())) {
                  io.run(export);
                }
              })
          .get(FaultTimeline.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof IOException cause ? cause : failed;
    }
  }
}
