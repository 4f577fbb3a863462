package io.ashlar.sanity.bench;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;

/** A row of the pod benchmark. */
enum Cell {
  READ_32("4 KiB random read, QD32", "IOPS"),
  READ_1("4 KiB random read, QD1", "IOPS"),
  WRITE_32("4 KiB random write, QD32", "IOPS"),
  WRITE_1("4 KiB random write, QD1", "IOPS"),
  SYNC_32("4 KiB O_DSYNC write, QD32", "IOPS"),
  SYNC_1("4 KiB write + fdatasync", "IOPS"),
  DSYNC_1("4 KiB O_DSYNC write, QD1", "IOPS"),
  SYNC_BESIDE_WRITES("4 KiB write + fdatasync, beside 1,000 writes a second", "IOPS"),
  APPEND("4 KiB append + fsync on ext4", "IOPS"),
  APPEND_XFS("4 KiB append + fsync on XFS", "IOPS"),
  READ_BESIDE_SYNC("QD1 reads beside the volume's write + fdatasync", "IOPS"),
  LARGE_READ("1 MiB sequential read, QD4", "MiB/s"),
  LARGE_WRITE("1 MiB write, QD4", "MiB/s"),
  LINKED_READ("4 KiB random read, QD32, through one clone link", "IOPS"),
  CHAIN_READ("4 KiB random read, QD32, through four clone links", "IOPS"),
  NEIGHBOUR("QD1 reads beside a neighbour's QD64 writes", "IOPS"),
  PGBENCH_8("pgbench, 8 clients", "TPS"),
  PGBENCH_1("pgbench, 1 client", "TPS"),
  COMMIT_ALONE("A durable 4 KiB write every 5 ms", "IOPS"),
  COMMIT_BESIDE_BULK("Those commits beside 1 MiB writes at QD16", "IOPS"),
  COMMIT_BESIDE_REMOTE_BULK("Those commits beside such writes from another node", "IOPS"),
  COMMIT_BESIDE_REMOTE_RANDOM(
      "Those commits beside random writes at QD128 from another node", "IOPS"),
  BULK_ALONE("1 MiB write, QD16", "MiB/s"),
  BULK_BESIDE_COMMITS("1 MiB write, QD16, beside those commits", "MiB/s"),
  RANDOM_ALONE("4 KiB random write, QD128", "IOPS"),
  RANDOM_BESIDE_COMMITS("4 KiB random write, QD128, beside those commits", "IOPS"),
  PGBENCH_BESIDE_BULK("pgbench, 1 client, beside 1 MiB writes at QD16 from another node", "TPS"),
  WIDE_READ("4 KiB random read, QD32, beyond the map cache", "IOPS"),
  WIDE_WRITE("4 KiB random write, QD32, beyond the map cache", "IOPS"),
  AGED_SCAN("1 MiB read, QD4, of randomly written data", "MiB/s"),
  IDLE_SCAN("The first such scan, after idle time", "MiB/s"),
  REBUILD("Building a replica", "MiB/s"),
  RANDOM_REBUILD("Building a replica of randomly written 8 KiB pages", "MiB/s"),
  FULL_WRITE("4 KiB random write, QD32, pool 80% full", "IOPS"),
  AGED_READ_1("4 KiB random read, QD1, aged with snapshots", "IOPS"),
  AGED_READ_32("4 KiB random read, QD32, aged with snapshots", "IOPS"),
  AGED_SYNC_1("4 KiB write + fdatasync, aged with snapshots", "IOPS"),
  AGED_SYNC_32("4 KiB O_DSYNC write, QD32, aged with snapshots", "IOPS"),
  POOL_READ("Busiest pool thread, per 4 KiB read", "µs"),
  POOL_WRITE("Busiest pool thread, per 4 KiB write", "µs"),
  POOL_LARGE_WRITE("Busiest pool thread, per 1 MiB write", "µs"),
  VOLUME_WRITE("Busiest of six loops, per 4 KiB write to one volume", "µs"),
  VOLUME_LARGE_WRITE("Busiest of six loops, per 1 MiB write to one volume", "µs"),
  COMMIT_CPU("All daemons, per 4 KiB write + fdatasync", "µs"),
  WRITE_CPU("All daemons, per 4 KiB write at QD32", "µs"),
  READ_CPU("All daemons, per 4 KiB read at QD32", "µs"),
  LARGE_WRITE_CPU("All daemons, per 1 MiB write at QD4", "µs"),
  COMMIT_SYNCS("Disks synced by a commit, of eight", "disks"),
  COMMIT_BYTES("Disk writes of a 4 KiB commit", "times"),
  COMMIT_BYTES_LZ4("Disk writes of a 4 KiB commit with LZ4", "times"),
  ZONE_READS("Reads that cross zones", "%"),
  AGED_REBUILD("Disk reads to rebuild 1 GiB of randomly written 8 KiB pages", "reads"),
  AGED_BACKUP("Disk reads to back up that GiB", "reads"),
  AGED_CATCH_UP("Disk reads to catch up with 1 GiB of scattered changes", "reads"),
  AGED_INCREMENT("Disk reads to back up those changes", "reads"),
  DISCARD("Discarded after deleting 1 GiB", "%"),
  GAP_PEER_STOP("Longest write while a replica's node shuts down", "ms"),
  GAP_PEER_UPGRADE("Longest write while a replica's daemon is upgraded", "ms"),
  GAP_PEER_CRASH("Longest write while a replica's daemon crashes", "ms"),
  GAP_PEER_POWER_LOSS("Longest write while a replica's node loses power", "ms"),
  GAP_WITH_CONTROLLER("The same with the first controller", "ms"),
  GAP_OWN_RESTART("Longest write while the attached node's daemon is restarted", "ms"),
  GAP_OWN_TAKEOVER("Longest write while a successor takes over from it", "ms"),
  GAP_OWN_CRASH("Longest write while it crashes", "ms");

  final String title;
  private final String unit;

  Cell(String title, String unit) {
    this.title = title;
    this.unit = unit;
  }

  String titleWithUnit() {
    return title + " (" + unit + ")";
  }

  /** Cells that need a second volume use two replicas only. fio's NBD engine has no O_DSYNC. */
  boolean appliesTo(Subject subject) {
    if (isGap()) {
      return subject == Subject.ASHLAR_3
          || (subject == Subject.RELEASE_3 && this != GAP_OWN_TAKEOVER);
    }
    if (hasAgedVolume()) {
      return subject.isVolume() && subject.replicas == 3;
    }
    if (hasNeighbour() && this != PGBENCH_BESIDE_BULK) {
      return subject == Subject.RAW || (subject.isVolume() && subject.replicas == 3);
    }
    return switch (this) {
      case APPEND_XFS, PGBENCH_BESIDE_BULK -> subject.isVolume() && subject.replicas == 2;
      case NEIGHBOUR, APPEND, READ_BESIDE_SYNC, PGBENCH_1, FULL_WRITE, PGBENCH_8 ->
          subject == Subject.RAW || subject.replicas == 2;
      case COMMIT_SYNCS -> subject == Subject.ASHLAR_1; // up to 0.3.0, releases do not count syncs
      case COMMIT_CPU, WRITE_CPU, READ_CPU, LARGE_WRITE_CPU -> subject.isVolume();
      case ZONE_READS, VOLUME_WRITE, VOLUME_LARGE_WRITE ->
          subject.isVolume() && subject.replicas == 3;
      case WIDE_READ,
          WIDE_WRITE,
          POOL_READ,
          POOL_WRITE,
          POOL_LARGE_WRITE,
          COMMIT_BYTES,
          COMMIT_BYTES_LZ4,
          LINKED_READ,
          CHAIN_READ,
          RANDOM_REBUILD,
          AGED_REBUILD,
          AGED_BACKUP,
          AGED_CATCH_UP,
          AGED_INCREMENT,
          DISCARD ->
          subject.isVolume() && subject.replicas == 1;
      case AGED_SCAN, IDLE_SCAN, REBUILD -> subject.replicas == 1;
      case LARGE_READ, SYNC_BESIDE_WRITES -> subject == Subject.RAW || subject.isVolume();
      case SYNC_32, DSYNC_1 -> subject != Subject.QEMU;
      default -> true;
    };
  }

  /** Whether {@link NeighbourTrials} has it. */
  boolean hasNeighbour() {
    return compareTo(COMMIT_ALONE) >= 0 && compareTo(PGBENCH_BESIDE_BULK) <= 0;
  }

  /** Whether it runs on an {@link AgedVolume}. */
  boolean hasAgedVolume() {
    return compareTo(AGED_READ_1) >= 0 && compareTo(AGED_SYNC_32) <= 0;
  }

  /** Whether {@link GapTrials} has it. */
  boolean isGap() {
    return compareTo(GAP_PEER_STOP) >= 0;
  }

  /** Whether it runs on the cluster of {@link LargeTrials}. */
  boolean isLarge() {
    return compareTo(WIDE_READ) >= 0 && compareTo(RANDOM_REBUILD) <= 0;
  }

  /** Whether its figure is a cost or a count, and no speed. */
  boolean isCost() {
    return compareTo(POOL_READ) >= 0;
  }

  /** Whether the JIT compiler has no part in its figure. */
  boolean isCount() {
    return compareTo(COMMIT_SYNCS) >= 0;
  }

  /** Whether one client commits, and waits for each commit. */
  boolean isSerialCommit() {
    return EnumSet.of(SYNC_1, SYNC_BESIDE_WRITES, DSYNC_1, APPEND, APPEND_XFS, PGBENCH_1)
        .contains(this);
  }

  /** The cell that this one is a fraction of, on the same subject. */
  Optional<Cell> baseline() {
    return switch (this) {
      case READ_BESIDE_SYNC, NEIGHBOUR, AGED_READ_1 -> Optional.of(READ_1);
      case AGED_SYNC_1 -> Optional.of(SYNC_1);
      case AGED_SYNC_32 -> Optional.of(SYNC_32);
      case COMMIT_BESIDE_BULK, COMMIT_BESIDE_REMOTE_BULK, COMMIT_BESIDE_REMOTE_RANDOM ->
          Optional.of(COMMIT_ALONE);
      case BULK_BESIDE_COMMITS -> Optional.of(BULK_ALONE);
      case RANDOM_BESIDE_COMMITS -> Optional.of(RANDOM_ALONE);
      case PGBENCH_BESIDE_BULK -> Optional.of(PGBENCH_1);
      case RANDOM_REBUILD -> Optional.of(REBUILD);
      case WIDE_READ, LINKED_READ, CHAIN_READ, AGED_READ_32 -> Optional.of(READ_32);
      case WIDE_WRITE -> Optional.of(WRITE_32);
      default -> Optional.empty();
    };
  }

  /** The name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
