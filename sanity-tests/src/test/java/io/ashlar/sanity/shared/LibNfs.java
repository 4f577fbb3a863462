package io.ashlar.sanity.shared;

import io.ashlar.model.VolumeId;
import io.ashlar.node.gateway.LoopbackAddresses;
import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.fixture.Waits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * A userspace NFS client on one machine, for kernels that have none. Every call is a new mount.
 *
 * @param command runs sanity-tests/nfs/client.c on that machine
 * @param export ADDRESS/PATH
 */
public record LibNfs(List<String> command, String export, int port) {
  private static final int BLOCK_BYTES = 4096;
  private static final long TIMEOUT_SECONDS = 120;

  /** Covers a leader election, a fence and a full grace period on a busy machine. */
  private static final long FAILOVER_SECONDS = 240;

  /** Compiles the client and returns its path. */
  public static String build(Path top) throws IOException, InterruptedException {
    String program = top + "/target/nfs-client";
    var _ =
        Commands.run(
            TIMEOUT_SECONDS,
            List.of(
                "gcc",
                "-std=gnu23",
                "-O2",
                "-Wall",
                "-o",
                program,
                top + "/sanity-tests/nfs/client.c",
                "-l:libnfs.a",
                "-Wl,--wrap=rpc_allocate_pdu"));
    return program;
  }

  /** Connects where the node plugin would mount the volume. */
  public static LibNfs of(List<String> command, String volume) {
    return new LibNfs(
        command,
        LoopbackAddresses.ofVolume(new VolumeId(volume), Set.of()) + "/" + volume,
        LoopbackAddresses.MOUNT_PORT);
  }

  /** Writes and fsyncs blocks. */
  public void write(String file, int first, int count) throws IOException, InterruptedException {
    run("write", file, BLOCK_BYTES, first, count);
  }

  public void verify(String file, int count) throws IOException, InterruptedException {
    run("verify", file, BLOCK_BYTES, 0, count);
  }

  /** Retries as a hard mount would, which libnfs does not do. */
  public void writeEventually(String file, int first, int count)
      throws IOException, InterruptedException {
    Waits.await(
        "a write to " + file,
        Duration.ofSeconds(FAILOVER_SECONDS),
        () -> {
          write(file, first, count);
          return true;
        });
  }

  public String run(String verb, String file, int... numbers)
      throws IOException, InterruptedException {
    List<String> all = new ArrayList<>(command);
    all.addAll(
        List.of(
            verb, "nfs://" + export + "/" + file + "?version=4&autoreconnect=0&nfsport=" + port));
    Arrays.stream(numbers).mapToObj(Integer::toString).forEach(all::add);
    return Commands.run(TIMEOUT_SECONDS, all);
  }
}
