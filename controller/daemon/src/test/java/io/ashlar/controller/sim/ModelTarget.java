package io.ashlar.controller.sim;

import io.ashlar.backup.Manifest;
import io.ashlar.codec.DataKey;
import io.ashlar.control.v1.ListManifestsRequest;
import io.ashlar.control.v1.ManifestRef;
import io.ashlar.control.v1.ManifestText;
import io.ashlar.control.v1.RepositoryKey;
import io.ashlar.control.v1.SyncKeysReply;
import io.ashlar.control.v1.SyncKeysRequest;
import io.ashlar.control.v1.TargetAccess;
import io.ashlar.model.VolumeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A backup repository, which several clusters may share. */
final class ModelTarget {
  final Map<String, Manifest> manifests = new TreeMap<>();
  final Map<String, String> decisions = new HashMap<>();

  /** The wrapped copies of its key; empty unless it is encrypted. */
  final List<RepositoryKey> keys = new ArrayList<>();

  // By backup id.
  final Set<String> open = new TreeSet<>();
  final Map<String, Long> storedBytes = new HashMap<>();
  final Map<String, Long> tokens = new HashMap<>();
  final Set<String> damaged = new TreeSet<>();

  /** Backups whose manifests are corrupt. */
  final Set<String> unreadable = new TreeSet<>();

  /** Each as VOLUME/NOTE. */
  final Set<String> notes = new TreeSet<>();

  boolean refusesNotes;

  List<Object> list(ListManifestsRequest request) {
    boolean refused = refusesNotes && request.getAddNotesCount() > 0;
    notes.addAll(refused ? List.of() : request.getAddNotesList());
    List<Object> refs = new ArrayList<>();
    for (Manifest backup : manifests.values()) {
      String prefix = backup.volume().id() + "/";
      refs.add(
          ManifestRef.newBuilder()
              .setVolumeId(backup.volume().id())
              .setBackupId(backup.id())
              .setOpen(open.contains(backup.id()))
              .setNotesRefused(refused)
              .addAllNotes(
                  notes.stream()
                      .filter(it -> it.startsWith(prefix))
                      .map(it -> it.substring(prefix.length()))
                      .toList())
              .build());
    }
    return refs;
  }

  ManifestText read(String backup) {
    if (unreadable.contains(backup)) {
      return ManifestText.newBuilder().setDamage("a manifest is corrupt").build();
    }
    return ManifestText.newBuilder()
        .setJson(manifests.containsKey(backup) ? manifests.get(backup).toJson() : "")
        .build();
  }

  SyncKeysReply syncKeys(SyncKeysRequest request) {
    if (request.hasAdd()
        && (keys.isEmpty() ? request.getCreate() : request.getAdd().getId().equals(keyId()))) {
      keys.add(request.getAdd());
    }
    return SyncKeysReply.newBuilder().setId(keyId()).addAllCopies(keys).build();
  }

  private String keyId() {
    return keys.isEmpty() ? "" : keys.getFirst().getId();
  }

  void requireKey(TargetAccess access) {
    byte[] key = access.getRepositoryKey().toByteArray();
    Violation.require(
        keyId().equals(key.length == 0 ? "" : new DataKey(key).check()),
        "a node gets a wrong key for the target");
  }

  /** Oldest first. */
  List<Manifest> of(VolumeId volume) {
    return manifests.values().stream()
        .filter(it -> it.volume().id().equals(volume.value()))
        .sorted(Comparator.comparingInt(it -> it.snapshot().number()))
        .toList();
  }

  /** Intact, with the rest of its group. */
  boolean isUsable(Manifest backup) {
    return manifests.values().stream()
            .filter(it -> it.group().equals(backup.group()) && !damaged.contains(it.id()))
            .count()
        >= backup.groupSize();
  }
}
