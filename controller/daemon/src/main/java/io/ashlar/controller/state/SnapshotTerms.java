package io.ashlar.controller.state;

import io.ashlar.model.VolumeId;
import java.util.HashSet;
import java.util.Set;

/** The terms under which the cache indexes volumes by their snapshots. They are not stored. */
public final class SnapshotTerms {
  /** Has at least one snapshot that is not hidden. */
  public static final String ANY = "snapshot/";

  private SnapshotTerms() {}

  /** Has a snapshot with this name, which may still be pending. */
  public static String name(String name) {
    return "snapshot-name/" + name;
  }

  /** Has a member of this group, which may still be hidden. */
  public static String group(String groupId) {
    return "snapshot-group/" + groupId;
  }

  /** Has a member of a group with this name. */
  public static String groupName(String name) {
    return "snapshot-group-name/" + name;
  }

  /** The name of a volume's snapshot in a group. */
  public static String memberName(String groupName, VolumeId volume) {
    return groupName + "@" + volume;
  }

  public static Set<String> of(VolumeId volume, SnapshotBook book) {
    if (book.all().isEmpty()) {
      return new HashSet<>();
    }
    Set<String> terms = new HashSet<>();
    String suffix = memberName("", volume);
    for (VolumeSnapshot snapshot : book.all()) {
      if (snapshot.isOfGroup()) {
        terms.add(group(snapshot.group()));
      }
      if (!snapshot.hidden()) {
        String name = snapshot.name();
        terms.add(ANY);
        terms.add(name(name));
        if (snapshot.isOfGroup() && name.endsWith(suffix)) {
          terms.add(groupName(name.substring(0, name.length() - suffix.length())));
        }
      }
    }
    return terms;
  }
}
