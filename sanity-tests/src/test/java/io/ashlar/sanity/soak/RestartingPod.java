package io.ashlar.sanity.soak;

import static io.ashlar.sanity.soak.FlushedBlocks.BLOCK_BYTES;

import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * A pod that checks all of its volume, writes and flushes. After any error it starts again, as
 * Kubernetes would have it. Another thread may stop it between two attempts.
 */
public final class RestartingPod {
  private static final int BLOCKS = 512;
  private static final int WRITE_BLOCKS = 32;
  private static final int WRITES = 3;
  private static final long IO_SECONDS = 30;

  public final String name;
  public final FlushedBlocks blocks = new FlushedBlocks(BLOCKS);

  private final DevCluster cluster;
  private final FaultTimeline faults;
  private final Random random;
  private final CsiVolume volume;
  private final Path scratch;

  /** Nodes that the volume may still be staged on, although it was detached. */
  private final Set<String> abandoned = new TreeSet<>();

  private Optional<String> node = Optional.empty();
  private volatile boolean staged;
  private volatile String lastError = "";

  /**
   * @param replicas besides the first
   */
  public RestartingPod(RetryingApi api, long seed, String name, int replicas)
      throws InterruptedException {
    this.name = name;
    cluster = api.cluster();
    faults = api.faults();
    random = new Random(seed);
    volume =
        CsiVolume.create(cluster, name, (long) BLOCKS * BLOCK_BYTES, replicas, CsiVolume.BLOCK);
    scratch = cluster.folder(name + ".raw");
  }

  public String volumeId() {
    return volume.id();
  }

  /** Tries on these nodes until it has read and written, and returns whether it has. */
  public boolean run(List<String> nodes, BooleanSupplier goesOn) throws InterruptedException {
    return retry(
        goesOn,
        () -> {
          start(nodes);
          read();
          write();
        });
  }

  /** Reads once more after the recovery, and ends. */
  public boolean settle(List<String> nodes, BooleanSupplier goesOn) throws InterruptedException {
    return retry(
        goesOn,
        () -> {
          release(nodes);
          for (String former : List.copyOf(abandoned)) {
            volume.unstage(former);
            abandoned.remove(former);
          }
          start(nodes);
          blocks.settle(read());
          release(nodes);
        });
  }

  public boolean stop(BooleanSupplier goesOn) throws InterruptedException {
    return retry(goesOn, () -> release(node.stream().toList()));
  }

  public String lastError() {
    return lastError;
  }

  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  private boolean retry(BooleanSupplier goesOn, Step step) throws InterruptedException {
    while (goesOn.getAsBoolean()) {
      try {
        synchronized (this) {
          step.run();
        }
        return true;
      } catch (IOException | StatusRuntimeException failed) {
        if (!lastError.equals(failed.toString())) {
          lastError = failed.toString();
          faults.note(name + " fails: " + lastError);
        }
        staged = false;
        Thread.sleep(2_000);
      }
    }
    return false;
  }

  private void start(List<String> nodes) throws IOException, InterruptedException {
    if (staged && nodes.contains(node.orElseThrow())) {
      return;
    }
    release(nodes);
    node = Optional.of(nodes.get(random.nextInt(nodes.size())));
    volume.attach(node.get());
    volume.stage(node.get());
    staged = true;
  }

  /** A node that is not among these, or that fails to unstage, is fenced. */
  private void release(List<String> nodes) throws InterruptedException {
    if (node.isEmpty()) {
      return;
    }
    staged = false;
    if (abandoned.add(node.get()) && nodes.contains(node.get())) {
      volume.unstage(node.get());
      abandoned.remove(node.get());
    }
    volume.detach(node.get());
    node = Optional.empty();
  }

  private byte[] read() throws IOException, InterruptedException {
    Commands.run(IO_SECONDS, List.of("nbdcopy", export(), scratch.toString()));
    byte[] image = Files.readAllBytes(scratch);
    int older = blocks.check(image);
    faults.note("%s reads on %s, with %d older blocks".formatted(name, node.orElseThrow(), older));
    return image;
  }

  private void write() throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("qemu-io", "-f", "raw", export()));
    List<FlushedBlocks.Write> writes = new ArrayList<>();
    for (int i = 0; i < WRITES; i++) {
      FlushedBlocks.Write write = blocks.begin(random.nextInt(BLOCKS - WRITE_BLOCKS), WRITE_BLOCKS);
      Path data = Files.write(Path.of(scratch + "." + i), write.data());
      command.add("-c");
      command.add(
          "write -s %s %d %d"
              .formatted(data, write.firstBlock() * BLOCK_BYTES, WRITE_BLOCKS * BLOCK_BYTES));
      writes.add(write);
    }
    command.addAll(List.of("-c", "flush"));
    Commands.run(IO_SECONDS, command);
    writes.forEach(blocks::flushed);
  }

  private String export() {
    return cluster.nbd(node.orElseThrow(), volume.id());
  }
}
