package io.ashlar.sim;

import io.ashlar.model.Blocks;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The disks of a simulated node, and what becomes of them over the lives of its processes. One that
 * breaks answers nothing but errors until its process ends, and is not there for the next one.
 */
final class SimDisks {
  private static final int MEMORY_BYTES = 48 * Blocks.BLOCK_BYTES;

  private final SimCluster cluster;
  private final SimRng rng;
  private final List<SimMedium> mediums = new ArrayList<>();
  private final List<SimMedium> broken = new ArrayList<>();
  private final Map<SimMedium, ByteBuffer> memories = new HashMap<>();
  private List<SimDisk> open = List.of();

  SimDisks(SimCluster cluster, SimRng rng, int count) {
    this.cluster = cluster;
    this.rng = rng;
    for (int i = 0; i < count; i++) {
      mediums.add(blank());
    }
  }

  SimDisks image(SimRng losses) {
    SimDisks image = new SimDisks(cluster, losses, 0);
    working().forEach(it -> image.mediums.add(it.withoutPower(losses)));
    return image;
  }

  /** Independent copies of all disks. A snapshot may or may not have the unsynced writes. */
  List<SimMedium> copies(SimRng losses) {
    boolean synced = losses.oneIn(2);
    return mediums.stream().map(it -> synced ? it.copy() : it.withoutPower(losses)).toList();
  }

  List<SimMedium> blanks() {
    return mediums.stream().map(_ -> blank()).toList();
  }

  /** The next process finds copies of these disks instead. */
  void restore(List<SimMedium> disks) {
    mediums.clear();
    broken.clear();
    disks.forEach(it -> mediums.add(it.copy()));
  }

  private SimMedium blank() {
    SimMedium medium = new SimMedium(cluster.options().diskBytes());
    SimStores.format(medium, cluster.events(), cluster.pool(), cluster.options(), rng.nextLong());
    return medium;
  }

  /** A process starts: handles on all disks that are there, the first one always the same. */
  List<SimDisk> open(SimRng handles) {
    List<SimDisk> all = new ArrayList<>();
    for (SimMedium medium : mediums) {
      if (!broken.contains(medium)) {
        all.add(
            new SimDisk(medium, cluster.events(), handles.fork("disk" + all.size()))
                .profile(cluster.hardware().disk())
                .varied());
      }
    }
    open = all;
    return all;
  }

  List<SimDisk> open() {
    return open;
  }

  List<SimMedium> working() {
    return mediums.stream().filter(medium -> !broken.contains(medium)).toList();
  }

  /** One more of the process's disks can break, and something is left to it. */
  boolean canBreak() {
    return inUse().size() > 1;
  }

  boolean anyInUse() {
    return !inUse().isEmpty();
  }

  /** None of the process's disks is broken. */
  boolean allWork() {
    return open.stream().noneMatch(SimDisk::isBroken);
  }

  private List<SimDisk> inUse() {
    return open.stream()
        .filter(disk -> mediums.contains(disk.medium()) && !disk.isBroken())
        .toList();
  }

  /** One of them answers nothing but errors from now on. */
  int breakOne(SimRng which) {
    SimDisk victim = inUse().get(which.nextInt(inUse().size()));
    broken.add(victim.medium());
    victim.breakDown();
    return mediums.indexOf(victim.medium());
  }

  /** None of them works any more; the next process finds them as they were. */
  void breakAll() {
    open.forEach(SimDisk::breakDown);
  }

  boolean anyBroken() {
    return !broken.isEmpty();
  }

  /** The next process finds the broken ones as they were. */
  void comeBack() {
    broken.clear();
  }

  /** The next process finds blank ones in their places. */
  void replace() {
    for (SimMedium gone : broken) {
      mediums.set(mediums.indexOf(gone), blank());
    }
    broken.clear();
  }

  /** Where writes to this disk are kept until it has them, for as long as there is power. */
  ByteBuffer memoryOf(SimMedium medium) {
    return memories.computeIfAbsent(medium, ignored -> blankMemory());
  }

  /** So little that it is full at times. */
  static ByteBuffer blankMemory() {
    return ByteBuffer.allocateDirect(MEMORY_BYTES);
  }

  void losePower() {
    memories.clear();
    open.forEach(SimDisk::losePower);
  }

  void slow(int factor) {
    open.forEach(disk -> disk.slow(factor));
  }

  void heal() {
    open.stream().filter(disk -> !disk.isBroken()).forEach(SimDisk::heal);
  }
}
