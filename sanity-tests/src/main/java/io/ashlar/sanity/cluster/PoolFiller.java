package io.ashlar.sanity.cluster;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;

/**
 * Writes to a raw volume until a pool is full. It uses the node's NBD socket, because a process
 * that waits for space on the kernel's device cannot be ended. Closing it ends the waiting write.
 */
public final class PoolFiller implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** Several retries, so that a moment's shortage of credit does not pass for a full pool. */
  private static final int REFUSALS = 6;

  private final Process writer;

  private PoolFiller(Process writer) {
    this.writer = writer;
  }

  /** Returns once a write waits for space. The volume must be staged on the node. */
  public static PoolFiller start(DevCluster cluster, CsiVolume volume, String node)
      throws IOException, InterruptedException {
    double before = refusals(cluster, volume, node);
    Process writer =
        new ProcessBuilder("nbdcopy", "--synchronous", "-", cluster.nbd(node, volume.id()))
            .redirectInput(new File("/dev/urandom"))
            .redirectErrorStream(true)
            .start();
    Instant deadline = Instant.now().plus(TIMEOUT);
    while (refusals(cluster, volume, node) < before + REFUSALS) {
      if (!writer.isAlive()) {
        String said = new String(writer.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        throw new IOException("the writer of " + volume.id() + " has ended: " + said);
      }
      if (Instant.now().isAfter(deadline)) {
        writer.destroyForcibly();
        throw new IOException("no pool of " + volume.id() + " fills up");
      }
      Thread.sleep(300);
    }
    return new PoolFiller(writer);
  }

  /** Leaves the pool full, and no write waiting. */
  public static void fill(DevCluster cluster, CsiVolume volume, String node)
      throws IOException, InterruptedException {
    start(cluster, volume, node).close();
  }

  private static double refusals(DevCluster cluster, CsiVolume volume, String node)
      throws InterruptedException {
    return cluster.metric(node, "ashlar_volume_space_waits_total", volume.id()).orElse(0);
  }

  @Override
  public void close() {
    writer.destroyForcibly().onExit().join();
  }
}
