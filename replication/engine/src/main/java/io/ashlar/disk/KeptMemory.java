package io.ashlar.disk;

import static io.ashlar.sys.FileDescriptorIo.O_CLOEXEC;
import static io.ashlar.sys.FileDescriptorIo.O_CREAT;
import static io.ashlar.sys.FileDescriptorIo.O_RDWR;

import io.ashlar.env.Roster;
import io.ashlar.store.cache.WriteBackDisk;
import io.ashlar.sys.FileDescriptorIo;
import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Memory that outlives the process and ends with the machine's power: a file in a tmpfs(5), with a
 * part for each data disk ({@link WriteBackDisk}). Any thread.
 *
 * <p>The file begins with a page of its own: "ASHLARM2", and an id that is made with it. A process
 * that finds another id than the one before it cannot know what was in the memory then.
 */
public final class KeptMemory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KeptMemory.class);
  private static final long MAGIC = 0x324d_5241_4c48_5341L;
  private static final int HEADER_BYTES = 4096;

  /** Enough for what comes while a slow disk does one thing. */
  private static final int PART_BYTES = 1 << 20;

  /** Disks beyond that do without. */
  private static final int PARTS_MAX = 32;

  /** Belongs to a disk of this process, or to none. */
  private static final class Part {
    final ByteBuffer memory;
    OptionalLong disk = OptionalLong.empty();

    Part(ByteBuffer memory) {
      this.memory = memory;
    }
  }

  private final Path path;
  private final int fd;
  private final FileChannel file;
  private final long id;
  private final List<Part> parts = new ArrayList<>();

  private KeptMemory(Path path, int fd, FileChannel file, long id) {
    this.path = path;
    this.fd = fd;
    this.file = file;
    this.id = id;
  }

  /**
   * Opens the file, or makes it.
   *
   * @param random for the id of a new one
   * @throws IOException if it is not in memory, another process has it, or there is no room
   */
  public static KeptMemory open(Path path, LongSupplier random) throws IOException {
    Path folder = path.toAbsolutePath().getParent();
    String type = Files.getFileStore(folder).type();
    if (!type.equals("tmpfs")) {
      throw new IOException("%s is on %s, not on a tmpfs".formatted(folder, type));
    }
    int fd = FileDescriptorIo.open(path.toString(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    try {
      if (!FileDescriptorIo.tryLock(fd, path.toString())) {
        throw new IOException(path + " is in use by another process");
      }
      FileDescriptorIo.allocate(fd, HEADER_BYTES, path.toString());
      FileChannel file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
      KeptMemory memory = new KeptMemory(path, fd, file, id(file, random));
      memory.findParts();
      return memory;
    } catch (IOException e) {
      FileDescriptorIo.close(fd);
      throw e;
    }
  }

  private static long id(FileChannel file, LongSupplier random) throws IOException {
    ByteBuffer header = file.map(MapMode.READ_WRITE, 0, HEADER_BYTES);
    if (header.getLong(0) != MAGIC) {
      header.putLong(Long.BYTES, random.getAsLong());
      VarHandle.releaseFence();
      header.putLong(0, MAGIC);
    }
    return header.getLong(Long.BYTES);
  }

  /** Stays the same for as long as what was in the memory is there. */
  public long id() {
    return id;
  }

  /** See {@link WriteBackDisk#dropUntrustedMarks}. */
  public synchronized void dropUntrustedMarks(Roster.Known roster) {
    parts.forEach(part -> WriteBackDisk.dropUntrustedMarks(part.memory, roster));
  }

  private void findParts() throws IOException {
    long bytes = file.size();
    while (partAt(parts.size() + 1) <= bytes) {
      parts.add(new Part(file.map(MapMode.READ_WRITE, partAt(parts.size()), PART_BYTES)));
    }
  }

  private static long partAt(int index) {
    return HEADER_BYTES + (long) index * PART_BYTES;
  }

  /**
   * The disk's part, with what an earlier process left there; empty if there are too many disks, or
   * the machine has no room for it.
   */
  synchronized Optional<ByteBuffer> partOf(long disk) {
    Part mine =
        find(part -> part.disk.equals(OptionalLong.of(disk)))
            .or(() -> findFree(OptionalLong.of(disk)))
            .or(() -> findLastUsedBy(OptionalLong.of(disk)))
            .or(() -> findLastUsedBy(OptionalLong.empty()))
            .orElse(null);
    if (mine == null) {
      try {
        mine = add();
      } catch (IOException noRoom) {
        // Last resort: this erases the tail marks of a disk that may yet be opened.
        mine = findFree(OptionalLong.empty()).orElse(null);
        if (mine == null) {
          LOG.warn(
              "event=no_write_back disk={} reason=\"{}\": writes wait for it",
              "%016x".formatted(disk),
              noRoom.getMessage());
          return Optional.empty();
        }
      }
    }
    mine.disk = OptionalLong.of(disk);
    return Optional.of(mine.memory);
  }

  private Optional<Part> findLastUsedBy(OptionalLong disk) {
    return find(part -> part.disk.isEmpty() && WriteBackDisk.lastUsedBy(part.memory).equals(disk));
  }

  private Optional<Part> find(Predicate<Part> wanted) {
    return parts.stream().filter(wanted).findFirst();
  }

  /** One that is nobody's now, and was left by this disk; or by one that has everything. */
  private Optional<Part> findFree(OptionalLong leftBy) {
    return find(part -> part.disk.isEmpty() && WriteBackDisk.leftBy(part.memory).equals(leftBy));
  }

  /** Allocated before it is touched: a process that touches what there is no room for dies. */
  private Part add() throws IOException {
    int index = parts.size();
    if (index == PARTS_MAX) {
      throw new IOException(path + " has no more than " + PARTS_MAX + " disks");
    }
    FileDescriptorIo.allocate(fd, partAt(index + 1), path.toString());
    Part part = new Part(file.map(MapMode.READ_WRITE, partAt(index), PART_BYTES));
    parts.add(part);
    return part;
  }

  @Override
  public void close() throws IOException {
    file.close();
    FileDescriptorIo.close(fd);
  }
}
