package io.ashlar.controller.sim;

import io.ashlar.control.v1.DependencyReport;
import io.ashlar.control.v1.Disk;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** The disks of a node that need an administrator. Its pools model the capacity and the data. */
final class ModelDisks {
  /** By id. The controllers read it from their statistics threads. */
  private final Map<String, Disk> disks = new ConcurrentSkipListMap<>();

  private int count;

  /** FAILED after an error, LEFT_OUT if it is missing, and IN_USE if SMART predicts a failure. */
  void add(Disk.State state) {
    String id = "%016x".formatted(++count);
    disks.put(id, Disk.newBuilder().setDiskId(id).setPath("/dev/" + id).setState(state).build());
  }

  void drain(String id) {
    disks.put(id, disks.get(id).toBuilder().setState(Disk.State.DRAINED).build());
  }

  /** Returns whether that gives up data that was on the disk. */
  boolean remove(String id) {
    Disk.State state = disks.remove(id).getState();
    Violation.require(state != Disk.State.IN_USE, "the advice is to remove a disk that is in use");
    return state != Disk.State.DRAINED;
  }

  /** Whether one has failed or is missing. */
  boolean hasLost() {
    return disks.values().stream()
        .anyMatch(it -> it.getState() == Disk.State.FAILED || it.getState() == Disk.State.LEFT_OUT);
  }

  void clear() {
    disks.clear();
  }

  List<Disk> reports() {
    return List.copyOf(disks.values());
  }

  List<DependencyReport> smartWarnings() {
    return disks.values().stream()
        .filter(it -> it.getState() == Disk.State.IN_USE || it.getState() == Disk.State.DRAINED)
        .map(it ->
            DependencyReport.newBuilder()
                .setKind("DISK")
                .setCondition("FAILING")
                .setName(it.getPath())
                .build())
        .toList();
  }
}
