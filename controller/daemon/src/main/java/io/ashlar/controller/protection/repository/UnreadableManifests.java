package io.ashlar.controller.protection.repository;

import io.ashlar.controller.state.backup.TargetRecord;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The manifests that a listing could not read. They get no records, so the target's message is all
 * that tells of them.
 */
public final class UnreadableManifests {
  private static final int VOLUMES_NAMED_MAX = 10;
  private static final String MANY = "Many volumes have unreadable backups";

  private final SortedSet<String> volumes = new TreeSet<>();
  private String damage = "";

  void add(String volume, String problem) {
    volumes.add(volume);
    damage = problem;
  }

  /** Empty if there are none. */
  String message() {
    if (volumes.isEmpty()) {
      return "";
    }
    return "%s; repair or remove that object. %s"
        .formatted(
            damage,
            volumes.size() > VOLUMES_NAMED_MAX
                ? MANY
                : "Volumes with unreadable backups: " + String.join(", ", volumes));
  }

  /** Whether the target's last listing may have missed a backup of this volume. */
  public static boolean mayConcern(TargetRecord target, String volume) {
    return target.message().contains(volume) || target.message().endsWith(MANY);
  }
}
