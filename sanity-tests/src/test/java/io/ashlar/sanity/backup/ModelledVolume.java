package io.ashlar.sanity.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.csi.v1.NodeExpandVolumeRequest;
import io.ashlar.csi.v1.NodeGrpc;
import io.ashlar.sanity.cluster.Beside;
import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.CsiClient;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.fixture.Waits;
import io.ashlar.sanity.soak.FaultTimeline;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;

/** An attached volume, and the bytes that its device, or one file in its file system, must hold. */
final class ModelledVolume {
  static final int BLOCK = 4096;

  /** I/O stalls for as long as a fault lasts. */
  private static final long IO_SECONDS = 240;

  private static final int REMOUNTS_MAX = 5;

  final String name;
  final CsiVolume csi;
  private final Site site;
  private final Path scratch;
  private final boolean raw;
  private final FaultTimeline faults;
  private Instant attachedAt = Instant.MIN;
  private byte[] content;
  private String node = "";

  /** Takes ownership of the content. */
  ModelledVolume(
      Site site, String name, CsiVolume csi, byte[] content, boolean raw, FaultTimeline faults) {
    this.raw = raw;
    this.faults = faults;
    this.site = site;
    this.name = name;
    this.csi = csi;
    this.content = content;
    this.scratch = site.folder("scratch-" + name);
  }

  String node() {
    return node;
  }

  int blocks() {
    return content.length / BLOCK;
  }

  byte[] content() {
    return content.clone();
  }

  /** The volume has grown, or was rolled back: what the bytes do not cover is zero. */
  void expect(byte[] bytes, int sizeBytes) {
    content = Arrays.copyOf(bytes, sizeBytes);
  }

  void attach(String to) throws Exception {
    attachedAt = Instant.now();
    faults.retry(() -> csi.attach(to));
    faults.retry(() -> csi.mount(to));
    node = to;
  }

  void detach() throws Exception {
    faults.retry(() -> csi.unmount(node));
    faults.retry(() -> csi.detach(node));
    Files.deleteIfExists(scratch);
  }

  void move(String to) throws Exception {
    detach();
    attach(to);
  }

  /** The kubelet's half of an expansion. */
  void expandOnNode() throws Exception {
    NodeExpandVolumeRequest request =
        NodeExpandVolumeRequest.newBuilder()
            .setVolumeId(csi.id())
            .setVolumePath(csi.target(node).toString())
            .build();
    use(() -> {
      try {
        var _ =
            new CsiClient(site.socket(node)).call(NodeGrpc.getNodeExpandVolumeMethod(), request);
      } catch (StatusRuntimeException refused) {
        if (!refused.getMessage().contains("it grows when the volume is staged again")) {
          throw refused;
        }
        move(node);
      }
    });
  }

  /** Without the kubelet, a raw device grows shortly after the controller's response. */
  void awaitDeviceSize(int bytes) {
    if (raw) {
      Waits.awaitValue(
          name + " has " + bytes + " bytes",
          () -> site.exec(node, "blockdev", "--getsize64", data().toString()).strip(),
          Integer.toString(bytes)::equals);
    }
  }

  /** Unlike a device, the file has to be created, and shrinks with a rollback. */
  void extendFile() throws Exception {
    if (!raw) {
      use(() -> run("truncate -s '>%d' %s; sync -f %2$s", content.length, data()));
    }
  }

  void write(int firstBlock, byte[] bytes) throws Exception {
    use(() -> {
      Files.write(scratch, bytes);
      run(
          "dd if=%s of=%s bs=1M seek=%d oflag=%sseek_bytes conv=fsync,notrunc status=none",
          scratch, data(), firstBlock * BLOCK, raw ? "direct," : "");
    });
    System.arraycopy(bytes, 0, content, firstBlock * BLOCK, bytes.length);
  }

  void trim(int firstBlock, int count) throws Exception {
    String discard = raw ? "blkdiscard -f" : "fallocate --punch-hole";
    // An unflushed trim survives a failover, but not a power loss of all replicas.
    String flush = faults.isEnabled() ? "; sync " + data() : "";
    use(() ->
        run("%s -o %d -l %d %s%s", discard, firstBlock * BLOCK, count * BLOCK, data(), flush));
    Arrays.fill(content, firstBlock * BLOCK, (firstBlock + count) * BLOCK, (byte) 0);
  }

  void verify(String what) throws Exception {
    use(() -> run("dd if=%s of=%s bs=1M iflag=direct status=none", data(), scratch));
    assertSame(what + " (" + name + ")", Files.readAllBytes(scratch), content);
  }

  static void assertSame(String what, byte[] actual, byte[] expected) {
    assertThat(actual.length).as("size of %s", what).isEqualTo(expected.length);
    int offset = Arrays.mismatch(actual, expected);
    assertThat(offset)
        .withFailMessage("%s differs from the model at block %d", what, offset / BLOCK)
        .isNegative();
  }

  private Path data() {
    return raw ? csi.target(node) : csi.target(node).resolve("data");
  }

  /** Mounts again and repeats idempotent I/O, but only if a fault may have ended the attachment. */
  private void use(Beside.Work io) throws Exception {
    for (int attempt = 1; ; attempt++) {
      try {
        io.run();
        return;
      } catch (IOException | StatusRuntimeException failed) {
        if (attempt > REMOUNTS_MAX || !faults.mayHaveEndedAttachment(node, attachedAt)) {
          throw failed;
        }
        faults.note(name + " lost its mount on " + node);
        move(node);
      }
    }
  }

  /** After a reboot the target is an ordinary file or directory, which would accept the I/O. */
  private void run(String format, Object... values) throws Exception {
    String script = "mountpoint " + csi.target(node) + "; " + format.formatted(values);
    Commands.run(IO_SECONDS, site.execCommand(node, List.of("sh", "-ec", script)));
  }
}
