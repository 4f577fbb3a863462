package io.ashlar.sanity.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.CsiVolume;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** A raw volume that is attached to a node, and the bytes that it must hold. */
final class ModelledVolume {
  static final int BLOCK = 4096;

  final String name;
  final CsiVolume csi;
  private final Site site;
  private final Path scratch;
  private byte[] content;
  private String node = "";

  /** Takes ownership of the content. */
  ModelledVolume(Site site, String name, CsiVolume csi, byte[] content) {
    this.site = site;
    this.name = name;
    this.csi = csi;
    this.content = content;
    this.scratch = site.cluster.folder("scratch");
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
    csi.attach(to);
    csi.mount(to);
    node = to;
  }

  void detach() throws Exception {
    csi.unmount(node);
    csi.detach(node);
  }

  void write(int firstBlock, byte[] bytes) throws Exception {
    Files.write(scratch, bytes);
    run(
        "dd if=%s of=%s bs=1M seek=%d oflag=direct,seek_bytes conv=fsync status=none",
        scratch, csi.target(node), firstBlock * BLOCK);
    System.arraycopy(bytes, 0, content, firstBlock * BLOCK, bytes.length);
  }

  void trim(int firstBlock, int count) throws Exception {
    run("blkdiscard -f -o %d -l %d %s", firstBlock * BLOCK, count * BLOCK, csi.target(node));
    Arrays.fill(content, firstBlock * BLOCK, (firstBlock + count) * BLOCK, (byte) 0);
  }

  void verify(String what) throws Exception {
    run("dd if=%s of=%s bs=1M iflag=direct status=none", csi.target(node), scratch);
    assertSame(what + " (" + name + ")", Files.readAllBytes(scratch), content);
  }

  static void assertSame(String what, byte[] actual, byte[] expected) {
    assertThat(actual.length).as("size of %s", what).isEqualTo(expected.length);
    int offset = Arrays.mismatch(actual, expected);
    assertThat(offset)
        .withFailMessage("%s differs from the model at block %d", what, offset / BLOCK)
        .isNegative();
  }

  private void run(String format, Object... values) throws Exception {
    site.cluster.exec(node, "sh", "-ec", format.formatted(values));
  }
}
