package io.ashlar.node.csi;

import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.VolumeAttacher;
import io.ashlar.node.mount.MountEntry;
import io.ashlar.node.mount.ShutdownProbe;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides which mounts are permanently broken. Changes nothing and does no I/O on a volume. */
final class MountInspector {
  private final VolumeAttacher attacher;
  private final NodeMounts mounts;

  MountInspector(VolumeAttacher attacher, NodeMounts mounts) {
    this.attacher = attacher;
    this.mounts = mounts;
  }

  Optional<MountFault> fault(VolumeId volume, MountEntry entry) throws IOException {
    return faults(volume).entrySet().stream()
        .filter(broken -> broken.getKey().id() == entry.id())
        .map(Map.Entry::getValue)
        .findFirst();
  }

  Map<MountEntry, MountFault> faults(VolumeId volume) throws IOException {
    return faults(Map.of(volume, mounts.all(volume)));
  }

  /** The broken ones among all mounts of these volumes. */
  Map<MountEntry, MountFault> faults(Map<VolumeId, List<MountEntry>> byVolume) throws IOException {
    Map<MountEntry, MountFault> faults = new HashMap<>();
    List<MountEntry> fileSystems = new ArrayList<>();
    byVolume.forEach((volume, entries) -> {
      for (MountEntry entry : entries) {
        if (hasLostDevice(volume, entry)) {
          faults.put(entry, MountFault.DEVICE_LOST);
        } else if (!mounts.isNode(volume, entry)) {
          fileSystems.add(entry);
        }
      }
    });
    Set<String> shutDown = ShutdownProbe.shutDown(fileSystems);
    fileSystems.stream()
        .collect(Collectors.groupingBy(MountEntry::device))
        .forEach((device, entries) ->
            MountFault.ofFileSystem(entries, shutDown.contains(device))
                .ifPresent(fault -> entries.forEach(entry -> faults.put(entry, fault))));
    return faults;
  }

  boolean hasLostDevice(VolumeId volume, MountEntry entry) {
    return switch (attacher.deviceState(volume)) {
      case ABSENT -> true;
      case SERVED -> !mounts.isAlive(volume, entry);
      // A container with a /dev of its own starts without the device node.
      case RESUMING -> mounts.number(volume).isPresent() && !mounts.isAlive(volume, entry);
    };
  }
}
