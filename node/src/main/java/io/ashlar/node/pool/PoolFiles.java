package io.ashlar.node.pool;

import io.ashlar.env.Roster;
import io.ashlar.env.Roster.Known;
import io.ashlar.net.DataLoop;
import io.ashlar.node.disk.ClassDirectories;
import io.ashlar.node.disk.RosterFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What the state directory says of one pool at a start. */
record PoolFiles(
    DiskOrdersFile orders, RosterFile roster, DiskHistoryFile history, KnownDisks known) {
  private static final String HISTORY = "disk-history";

  /** Blocking. The directory need not exist. */
  static PoolFiles read(Path directory, DataLoop loop) throws IOException {
    DiskOrdersFile orders = DiskOrdersFile.open(directory.resolve(ClassDirectories.ORDERS));
    Path file = directory.resolve(ClassDirectories.ROSTER);
    RosterFile roster = RosterFile.open(file, loop);
    List<Long> listed = roster.known().map(Roster.Known::disks).orElse(List.of());
    if (!listed.isEmpty() && orders.current().removed().keySet().containsAll(listed)) {
      // A roster keeps its last disks, which would be awaited forever.
      roster.close();
      Files.delete(file);
      roster = RosterFile.open(file, loop);
    }
    DiskHistoryFile history = new DiskHistoryFile(directory.resolve(HISTORY));
    return new PoolFiles(
        orders,
        roster,
        history,
        new KnownDisks(roster.known(), orders.current(), history.current()));
  }

  /** Whether a disk of this pool had this name. */
  boolean hadName(Path path) {
    Stream<Path> removed =
        known.orders().removed().values().stream().filter(it -> !Files.exists(it));
    return Stream.concat(removed, known.ids().stream().flatMap(id -> known.names(id).stream()))
        .map(Sighting::key)
        .anyMatch(Sighting.key(path)::equals);
  }

  /**
   * For a pool that starts empty because its disks cannot be opened. The file still lists them
   * until a new disk is in use, so that they are current if they return.
   */
  Roster untouchedRoster() {
    return new Roster() {
      @Override
      public Optional<Known> known() {
        return Optional.empty();
      }

      @Override
      public void keepNow(Known next) throws IOException {
        if (!next.disks().isEmpty()) {
          roster.keepNow(next);
        }
      }

      @Override
      public void keep(Known next, Runnable done) {
        if (next.disks().isEmpty()) {
          done.run();
        } else {
          roster.keep(next, done);
        }
      }
    };
  }
}
