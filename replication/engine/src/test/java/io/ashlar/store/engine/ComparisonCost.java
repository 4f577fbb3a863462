package io.ashlar.store.engine;

import io.ashlar.env.Link;
import io.ashlar.model.Blocks;
import io.ashlar.protocol.Allowance;
import io.ashlar.protocol.ReplicaSession;
import io.ashlar.protocol.replica.ResyncSource;
import io.ashlar.sim.DiskProfile;
import io.ashlar.wire.Comparison;
import io.ashlar.wire.Message;
import io.ashlar.wire.MessageCodec;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;

/**
 * Measures one replica's CPU time, disk reads and bytes on the wire for a comparison of 2 GiB that
 * were written in random order. Each pass starts with an empty map cache.
 */
public final class ComparisonCost implements Link<Message> {
  private static final int GIBIBYTES = 2;
  private static final long BLOCKS = (long) GIBIBYTES << 18;
  private static final int PASSES = 30;

  private long cursor;
  private long wireBytes;

  private ComparisonCost() {}

  public static void main(String[] arguments) throws IOException {
    try (ScaleRig rig = new ScaleRig(ScaleRig.TB / 10, DiskProfile.NVME, 64 << 20)) {
      // An odd multiplier permutes the blocks.
      rig.writeBlocks(BLOCKS, 1, 256, i -> i * 0x9E3779B1L % BLOCKS);
      for (int pass = 1; pass <= PASSES; pass++) {
        rig.restart();
        new ComparisonCost().measure(rig, pass);
      }
    }
  }

  private void measure(ScaleRig rig, int pass) {
    ResyncSource source = new ResyncSource(null, rig.volume(), null);
    ReplicaSession session = new ReplicaSession(this, rig.volume(), null, new Allowance());
    long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    while (cursor < Blocks.extentOf(BLOCKS)) {
      long from = cursor;
      Comparison.Compare request =
          new Comparison.Compare(1, 1, from, Comparison.Compare.EXTENTS_MAX, List.of());
      count(request);
      source.compare(session, request);
      rig.runUntil(() -> cursor > from);
    }
    long nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before;
    System.out.printf(
        "pass %d: %.0f CPU seconds a TiB; %d disk reads and %.1f KiB on the wire a GiB%n",
        pass,
        nanos / 1e9 * 1024 / GIBIBYTES,
        rig.disk.reads / GIBIBYTES,
        wireBytes / 1024.0 / GIBIBYTES);
  }

  private void count(Message message) {
    wireBytes += MessageCodec.encode(message).head().remaining();
  }

  @Override
  public void send(Message response) {
    count(response);
    cursor = ((Comparison.Compared) response).end();
  }

  @Override
  public void close() {}
}
