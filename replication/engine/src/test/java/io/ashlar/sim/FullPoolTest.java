package io.ashlar.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.Blocks;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a full pool still allows, and a resync that would fill one. */
@Tag("slow")
final class FullPoolTest {
  private static final int STEP = 64;

  private static LiveCluster cluster(long diskMebibytes) {
    return new LiveCluster(
        new SimRng(1), DiskProfile.CONSUMER_SSD, LinkProfile.GIGABIT, 0, diskMebibytes << 20);
  }

  /** Returns the end of what was written. */
  private static long write(LiveVolume volume, long first, long blocks) {
    long next = first;
    while (next - first < blocks && volume.tryWrite(next, STEP)) {
      next += STEP;
    }
    return next;
  }

  @Test
  void everyVolumeCanBeMountedOverwrittenAndTrimmedAlsoAfterARestart() {
    LiveCluster cluster = cluster(128);
    LiveVolume neighbour = cluster.volume(2);
    var _ = write(neighbour, 0, 1024);
    neighbour.detach();
    LiveVolume hog = cluster.volume(2);
    long end = write(hog, 0, Long.MAX_VALUE);
    assertThat(write(hog, 0, 4096)).as("overwritten by the volume that is full").isEqualTo(4096);
    assertThat(hog.tryWrite(end, STEP)).isFalse();

    hog.detach();
    cluster.node(1).kill();
    cluster.node(1).start();
    cluster.pass(5);
    neighbour.attach(cluster.node(1));
    assertThat(write(neighbour, 1024, 256)).as("new blocks, as for a mount").isEqualTo(1280);
    assertThat(write(neighbour, 0, 1280)).isEqualTo(1280);
    hog.attach(cluster.node(1));
    assertThat(hog.tryWrite(end, STEP)).as("a new block of its journal").isTrue();
    hog.trim(0, 8192);
    hog.awaitRequests(30);
    cluster.pass(10);
    assertThat(write(neighbour, 2048, 3072)).isEqualTo(5120);
    assertThat(cluster.logged("member_removed")).isZero();
    neighbour.verify();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void restartsDoNotRenewTheAllowanceOfTheVolumeThatFillsThePool(int restartedNode) {
    LiveCluster cluster = cluster(128);
    LiveVolume hog = cluster.volume(2);
    long end = write(hog, 0, Long.MAX_VALUE);
    LiveNode node = cluster.node(restartedNode);
    long full = end;
    for (int restart = 0; restart < 6; restart++) {
      hog.flush();
      hog.awaitRequests(30);
      node.kill();
      node.start();
      if (hog.isAttachedTo(node)) {
        hog.resume(node);
      }
      cluster.pass(5);
      end = write(hog, end, Long.MAX_VALUE);
    }
    assertThat(end).isEqualTo(full);
    assertThat(write(hog, 0, 1024)).as("overwrites").isEqualTo(1024);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aResyncFreesWhatWasTrimmedBeforeItFillsThePool(boolean everyExtentKeepsABlock) {
    LiveCluster cluster = cluster(80);
    LiveNode away = cluster.node(1);
    LiveVolume volume = cluster.volume(2);
    long blocks = away.store.space().totalBytes() / Blocks.BLOCK_BYTES * 6 / 10 / STEP * STEP;
    long high = 1 << 24;
    assertThat(write(volume, high, blocks)).isEqualTo(high + blocks);
    cluster.pass(10);
    away.kill();
    for (long block = high; block < high + blocks; block += STEP) {
      volume.trim(block, everyExtentKeepsABlock ? STEP - 1 : STEP);
    }
    volume.awaitRequests(60);
    assertThat(write(volume, 0, blocks)).isEqualTo(blocks);
    away.start();
    cluster.pass(1);
    cluster.await(
        "a resync",
        120,
        () -> {
          var space = away.store.space();
          assertThat(space.freeBytes()).isGreaterThan(space.totalBytes() / 16);
          return volume.isInSync(away);
        });
    volume.verify();
  }
}
