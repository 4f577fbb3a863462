package io.ashlar.node.iscsi;

import io.ashlar.model.Blocks;
import io.ashlar.node.mount.ChildProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A tgtd process with one target, on loopback. It dies with the thread that created it. */
final class Tgtd implements AutoCloseable {
  /** The most data that an initiator may send in one PDU. */
  static final int SEGMENT_BYTES = 256 << 10;

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /**
   * @param initiators empty to admit every initiator that knows the password
   */
  record Target(
      String name, String serial, String user, String password, List<String> initiators) {}

  private final InetSocketAddress address;
  private final String socket;
  private final Process process;

  /** tgtd locks its socket, so it fails while a predecessor still has a write in flight. */
  Tgtd(Path runDir, int port) throws IOException {
    address = new InetSocketAddress("127.0.0.1", port);
    socket = Files.createDirectories(runDir).resolve("tgtd-" + port).toString();
    ProcessBuilder builder =
        new ProcessBuilder(
            "setpriv",
            "--pdeathsig=KILL",
            "tgtd",
            "--foreground",
            "--iscsi",
            "portal=127.0.0.1:" + port);
    builder.environment().put("TGT_IPC_SOCKET", socket);
    process = builder.inheritIO().start();
  }

  InetSocketAddress address() {
    return address;
  }

  boolean isAlive() {
    return process.isAlive();
  }

  void configure(Target target, Path device, int sectorBytes)
      throws IOException, InterruptedException {
    while (!tgtadm("system", "show").isOk()) {
      if (process.waitFor(Duration.ofMillis(100))) {
        throw new IOException("tgtd has exited with status " + process.exitValue());
      }
    }
    // One of the disk's NAA identifiers is made of this number, so it must differ between exports.
    String tid = "--tid=" + (1 + Integer.parseInt(target.serial.substring(0, 7), 16));
    apply("target", "new", tid, "--targetname=" + target.name);
    // By default, a write of over 8 KiB would take a second round trip.
    apply("target", "update", tid, "--name=MaxRecvDataSegmentLength", "--value=" + SEGMENT_BYTES);
    apply("target", "update", tid, "--name=FirstBurstLength", "--value=" + SEGMENT_BYTES);
    // Ends the session of a dead initiator after a minute, and with it a RESERVE that blocks
    // others.
    apply("target", "update", tid, "--name=nop_interval", "--value=10");
    apply("target", "update", tid, "--name=nop_count", "--value=6");
    // An initiator outlives a failover and repeats no acknowledged write, so none may be volatile.
    // Direct I/O keeps a fenced target from serving reads from its page cache.
    apply(
        "logicalunit",
        "new",
        tid,
        "--lun=1",
        "--backing-store=" + device,
        "--bstype=rdwr",
        "--bsoflags=direct:sync",
        "--blocksize=" + sectorBytes);
    int sectorsPerBlockLog2 = Integer.numberOfTrailingZeros(Blocks.BLOCK_BYTES / sectorBytes);
    apply(
        "logicalunit",
        "update",
        tid,
        "--lun=1",
        "--params=vendor_id=ASHLAR,product_id=VOLUME,thin_provisioning=1,"
            + "scsi_id=%1$s,scsi_sn=%1$s,lbppbe=%2$d"
                .formatted(target.serial, sectorsPerBlockLog2));
    apply("account", "new", "--user=" + target.user, "--password=" + target.password);
    apply("account", "bind", tid, "--user=" + target.user);
    if (target.initiators.isEmpty()) {
      apply("target", "bind", tid, "--initiator-address=ALL");
    }
    for (String initiator : target.initiators) {
      apply("target", "bind", tid, "--initiator-name=" + initiator);
    }
  }

  private void apply(String mode, String operation, String... arguments) throws IOException {
    ChildProcess.Result result = tgtadm(mode, operation, arguments);
    if (!result.isOk()) {
      throw new IOException("tgtd refuses '%s %s': %s".formatted(operation, mode, result.said()));
    }
  }

  private ChildProcess.Result tgtadm(String mode, String operation, String... arguments)
      throws IOException {
    List<String> command = new ArrayList<>(List.of("env", "TGT_IPC_SOCKET=" + socket, "tgtadm"));
    command.addAll(List.of("--lld=iscsi", "--mode=" + mode, "--op=" + operation));
    command.addAll(List.of(arguments));
    try {
      return ChildProcess.run(TIMEOUT, command);
    } catch (IOException failed) {
      throw new IOException(failed.getMessage().replaceAll("--password=\\S+", "--password=..."));
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
