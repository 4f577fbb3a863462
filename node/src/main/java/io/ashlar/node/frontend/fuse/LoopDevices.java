package io.ashlar.node.frontend.fuse;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ashlar.guard.RareLog;
import io.ashlar.node.mount.ChildProcess;
import io.ashlar.node.mount.PageCache;
import io.ashlar.sys.DeviceNodes;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/**
 * Loop devices, found in sysfs and changed by losetup in a child process: the kernel asks the
 * backing file while it works, which is ours to serve.
 */
final class LoopDevices {
  static final int BLOCK_BYTES = 4096;

  private static final RareLog RARE = new RareLog(LoggerFactory.getLogger(LoopDevices.class));
  private static final Path SYS_BLOCK = Path.of("/sys/block");
  private static final String PREFIX = "loop";
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final int ATTEMPTS = 20;
  private static final ReentrantLock BINDING = new ReentrantLock(true);

  /** A volume that stalls while it is bound must not hold up the others for good. */
  private static final Duration BINDING_WAIT = Duration.ofSeconds(30);

  /** Larger requests would only be split again by FUSE. */
  private static final int QUEUE_KIB_MAX = FuseInit.TRANSFER_BYTES_MAX >> 10;

  /** A bound loop device and the path of what is behind it, as its maker's namespace saw it. */
  record Loop(int index, String backingFile) {
    Path node() {
      return Path.of("/dev/loop" + index);
    }

    DeviceNodes.DeviceNumber number() throws IOException {
      return DeviceNodes.diskNumber(PREFIX + index);
    }

    /** No Path: what others have bound may have a name that our locale cannot spell. */
    String fileName() {
      return backingFile.substring(backingFile.lastIndexOf('/') + 1);
    }
  }

  private LoopDevices() {}

  static List<Loop> list() throws IOException {
    List<Loop> found = new ArrayList<>();
    try (DirectoryStream<Path> blocks = Files.newDirectoryStream(SYS_BLOCK, PREFIX + "*")) {
      for (Path block : blocks) {
        int index = Integer.parseInt(block.getFileName().toString().substring(PREFIX.length()));
        backingFile(index).ifPresent(file -> found.add(new Loop(index, file)));
      }
    }
    return found;
  }

  /**
   * By its file name, which carries tag, volume and generation. Dead devices of the same attachment
   * stay bound while they are in use; only the one bound last can be alive.
   */
  static Optional<Loop> find(String fileName) throws IOException {
    return list().stream()
        .filter(loop -> isOn(loop, fileName))
        .max(Comparator.comparingLong(LoopDevices::sequence));
  }

  /** Increases with every bind. Missing before Linux 5.15, where no device is taken over. */
  private static long sequence(Loop loop) {
    try {
      return Long.parseLong(Files.readString(sys(loop.index()).resolve("diskseq")).strip());
    } catch (IOException missing) {
      return 0;
    }
  }

  private static boolean isOn(Loop loop, String fileName) {
    return loop.backingFile().equals(fileName) || loop.backingFile().endsWith("/" + fileName);
  }

  /** Whether it is still on that file. A dead one may be beside it, on a file of the same name. */
  static boolean isBound(Loop loop, String fileName) {
    return backingFile(loop.index())
        .filter(file -> isOn(new Loop(loop.index(), file), fileName))
        .isPresent();
  }

  static Optional<String> backingFile(int index) {
    try {
      return Optional.of(Files.readString(sys(index).resolve("loop/backing_file")).strip());
    } catch (IOException notBound) {
      return Optional.empty();
    }
  }

  /** Whether it stays bound when the last one closes it. */
  static boolean stays(Loop loop) {
    try {
      return Files.readString(sys(loop.index()).resolve("loop/autoclear")).strip().equals("0");
    } catch (IOException notBound) {
      return false;
    }
  }

  static long sizeBytes(int index) throws IOException {
    return Long.parseLong(Files.readString(sys(index).resolve("size")).strip()) * 512;
  }

  /** Binds a free device to the file, for direct I/O. */
  static Loop bind(Path file, boolean readOnly, int sectorBytes) throws IOException {
    return verified(
        bindFree(file, DeviceNodes::freeLoop, loop -> bindCommand(loop, readOnly, sectorBytes)));
  }

  /** Asks the kernel for the index of an unbound device. */
  interface FreeIndex {
    int get() throws IOException;
  }

  static Loop bindFree(Path file, FreeIndex free, Function<Loop, List<String>> command)
      throws IOException {
    IOException last = null;
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Loop loop;
      ChildProcess.Result result;
      // The kernel names the same free device until it is bound. Other processes still compete.
      boolean exclusive = Uninterruptibles.tryLockUninterruptibly(BINDING, BINDING_WAIT);
      try {
        loop = new Loop(free.get(), file.toString());
        result = ChildProcess.run(LIMIT, command.apply(loop));
      } finally {
        if (exclusive) {
          BINDING.unlock();
        }
      }
      if (result.isOk()) {
        return loop;
      }
      last = ChildProcess.failure(command.apply(loop), result);
      if (!result.said().contains("busy")) {
        break;
      }
    }
    throw last;
  }

  private static List<String> bindCommand(Loop loop, boolean readOnly, int sectorBytes) {
    List<String> command = new ArrayList<>(List.of("losetup", "--direct-io=on"));
    command.addAll(List.of("--sector-size", Integer.toString(sectorBytes)));
    if (readOnly) {
      command.add("--read-only");
    }
    command.addAll(List.of(loop.node().toString(), loop.backingFile()));
    return command;
  }

  /** Without direct I/O, writes would be acknowledged from a second page cache. */
  private static Loop verified(Loop loop) throws IOException {
    boolean direct = Files.readString(sys(loop.index()).resolve("loop/dio")).strip().equals("1");
    if (!direct) {
      release(loop.index());
      throw new IOException(loop.node() + " does not do direct I/O on " + loop.backingFile());
    }
    try {
      Files.writeString(
          sys(loop.index()).resolve("queue/max_sectors_kb"), Integer.toString(QUEUE_KIB_MAX));
    } catch (IOException readOnly) { // as in kind; FUSE splits the larger requests
      RARE.warn("queue", "event=queue_not_tuned reason=\"{}\"", readOnly.getMessage());
    }
    return loop;
  }

  /** Has the device take the size of its file. */
  static void refreshSize(int index) throws IOException {
    ChildProcess.require(LIMIT, List.of("losetup", "-c", "/dev/loop" + index));
  }

  /** Unbinds it; a device that is open is unbound when the last one closes it. */
  static void release(int index) throws IOException {
    PageCache.reset(Path.of("/dev/loop" + index));
    ChildProcess.require(LIMIT, List.of("losetup", "-d", "/dev/loop" + index));
  }

  private static Path sys(int index) {
    return SYS_BLOCK.resolve(PREFIX + index);
  }
}
