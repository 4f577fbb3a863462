package io.ashlar.node.cli;

import io.ashlar.control.v1.AddDiskRequest;
import io.ashlar.control.v1.Disk;
import io.ashlar.control.v1.DisksGrpc.DisksBlockingStub;
import io.ashlar.control.v1.DrainDiskRequest;
import io.ashlar.control.v1.ListDisksRequest;
import io.ashlar.control.v1.RemoveDiskRequest;
import io.ashlar.model.ByteSizes;
import io.ashlar.model.DiskClass;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** A verb about the disks that the node daemon of this machine uses. Exit codes: 0 done, 1 not. */
abstract class DiskVerb implements Callable<Integer> {
  @Option(
      names = "--socket",
      defaultValue = "/var/lib/ashlar/node/admin.sock",
      description =
          "The node daemon's admin socket, in its state directory. Default: ${DEFAULT-VALUE}.")
  private Path socket;

  @Spec private CommandSpec spec;

  final CommandSpec spec() {
    return spec;
  }

  /** Asks the daemon, and prints. */
  abstract void run(DisksBlockingStub node, PrintWriter out) throws InterruptedException;

  @Override
  public Integer call() throws InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    try (DiskClient client = new DiskClient(socket.toAbsolutePath())) {
      try {
        run(client.disks(), out);
        return 0;
      } catch (StatusRuntimeException failed) {
        spec.commandLine().getErr().println(client.reason(failed));
        return 1;
      }
    } finally {
      out.flush();
    }
  }

  /** Prints the disks. */
  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "Lists the disks of this node, and those that it found and does not use.")
  static final class Listing extends DiskVerb {
    @Override
    void run(DisksBlockingStub node, PrintWriter out) {
      List<Disk> disks = node.list(ListDisksRequest.getDefaultInstance()).getDisksList();
      // Scripts of nodes without classes keep their columns.
      boolean classes =
          disks.stream()
              .anyMatch(it -> !DiskClass.orDefault(it.getPool()).equals(DiskClass.DEFAULT));
      out.printf(
          "%-16s  %-9s %9s %9s %6s  %s%s%n",
          "ID", "STATE", "SIZE", "FREE", "SHARDS", classCell(classes, "CLASS"), "PATH");
      disks.forEach(disk -> out.println(row(disk, classes)));
    }

    private static String classCell(boolean shown, String text) {
      return shown ? "%-9s ".formatted(text.isEmpty() ? "-" : text) : "";
    }

    private static String row(Disk disk, boolean classes) {
      boolean used = disk.getState() != Disk.State.LEFT_OUT;
      String row =
          "%-16s  %-9s %9s %9s %6s  %s%s"
              .formatted(
                  disk.getDiskId().isEmpty() ? "-" : disk.getDiskId(),
                  state(disk),
                  used ? ByteSizes.text(disk.getTotalBytes()) : "-",
                  used ? ByteSizes.text(disk.getFreeBytes()) : "-",
                  used ? disk.getShards() : "-",
                  classCell(classes, disk.getPool()),
                  disk.getPath());
      return disk.getDetail().isEmpty() ? row : row + "  (" + disk.getDetail() + ")";
    }
  }

  private static String state(Disk disk) {
    return disk.getStalled()
        ? "stalled"
        : disk.getState().name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Takes a disk into use. */
  @Command(
      name = "add",
      mixinStandardHelpOptions = true,
      description = {
        "Takes a device or a file into use, now and whenever the node daemon starts.",
        "It has to be blank, or one that was removed from this node."
      })
  static final class Add extends DiskVerb {
    @Parameters(paramLabel = "PATH", description = "The device or file.")
    private Path path;

    @Option(names = "--size", description = "Make a file of this size if there is none, as in 10G.")
    private String size;

    @Option(names = "--erase", description = "Use it whatever is on it: all of that is lost.")
    private boolean erase;

    @Option(
        names = "--class",
        paramLabel = "CLASS",
        description = "Its disk class. Default: by the daemon's --disk-class rules, or default.")
    private String diskClass = "";

    @Override
    void run(DisksBlockingStub node, PrintWriter out) {
      Disk disk =
          node.add(
              AddDiskRequest.newBuilder()
                  .setPath(path.toAbsolutePath().normalize().toString())
                  .setFileBytes(size == null ? 0 : ByteSizes.parse(size))
                  .setErase(erase)
                  .setPool(diskClass)
                  .build());
      out.println("disk " + disk.getDiskId() + " is in use");
      disk.getNotesList().forEach(spec().commandLine().getErr()::println);
    }
  }

  /** Moves everything off a disk. */
  @Command(
      name = "drain",
      mixinStandardHelpOptions = true,
      description =
          "Moves a disk's data to this node's other disks, online, and waits until it is empty.")
  static final class Drain extends DiskVerb {
    private static final long POLL_MILLIS = 500;

    @Parameters(paramLabel = "ID", description = "Of the disk, as list shows it.")
    private String id;

    @Option(
        names = "--no-wait",
        description = "Start the drain and return. 'disk list' shows its progress.")
    private boolean noWait;

    @Option(names = "--cancel", description = "End a drain instead, and use the disk again.")
    private boolean cancel;

    @Override
    void run(DisksBlockingStub node, PrintWriter out) throws InterruptedException {
      Disk disk = node.drain(DrainDiskRequest.newBuilder().setDiskId(id).setCancel(cancel).build());
      String told = "";
      while (!noWait && disk.getState() == Disk.State.DRAINING) {
        String now = left(disk);
        if (!now.equals(told)) {
          out.println(now);
          out.flush();
          told = now;
        }
        Thread.sleep(POLL_MILLIS);
        disk = again(node);
      }
      if (disk.getState() == Disk.State.FAILED) {
        throw aborted(
            "disk %s has failed (%s). Its data is rebuilt from other replicas; keep the disk if a"
                + " volume has none, otherwise run \"ashlar disk remove\"",
            id, disk.getDetail());
      }
      if (!cancel && disk.getState() == Disk.State.IN_USE) {
        throw aborted("the drain of disk %s was cancelled; repeat the command to resume it", id);
      }
      out.println("disk " + id + " is " + state(disk));
    }

    private static StatusRuntimeException aborted(String format, Object... arguments) {
      return Status.ABORTED.withDescription(format.formatted(arguments)).asRuntimeException();
    }

    private static String left(Disk disk) {
      String left = disk.getShards() + " shards left";
      return disk.getDetail().isEmpty() ? left : left + ": " + disk.getDetail();
    }

    private Disk again(DisksBlockingStub node) {
      return node
          .withDeadlineAfter(java.time.Duration.ofMinutes(1))
          .list(ListDisksRequest.getDefaultInstance())
          .getDisksList()
          .stream()
          .filter(disk -> disk.getDiskId().equals(id))
          .findFirst()
          .orElseThrow(
              () -> aborted("disk %s is no longer in the pool: see \"ashlar disk list\"", id));
    }
  }

  /** Takes a disk out of use. */
  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = {
        "Takes a disk out of use, now and whenever the node daemon starts.",
        "It has to be drained, to have failed, or to be missing."
      })
  static final class Remove extends DiskVerb {
    @Parameters(paramLabel = "ID", description = "Of the disk, as list shows it.")
    private String id;

    @Override
    void run(DisksBlockingStub node, PrintWriter out) {
      var _ = node.remove(RemoveDiskRequest.newBuilder().setDiskId(id).build());
      out.println("disk " + id + " is out of use");
    }
  }
}
