package io.ashlar.controller.cluster.location;

import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.backup.TargetRecord;
import java.util.ArrayList;
import java.util.List;

/** The targets that cannot be given their {@link PendingNotes}. From the caches. */
public record UnrecordedHistory(PendingNotes pending, Records<TargetRecord> targets) {
  /** A target, and how many rewinds and promotions it has not recorded. */
  public record Lack(String target, int notes, boolean readOnly) {}

  public List<Lack> lacks() {
    List<Lack> lacks = new ArrayList<>();
    for (Versioned<TargetRecord> target : targets.cached().all()) {
      int notes = isUnwritable(target.value()) ? pending.in(target.key()).size() : 0;
      if (notes > 0) {
        lacks.add(new Lack(target.key(), notes, target.value().spec().readOnly()));
      }
    }
    return lacks;
  }

  /** The targets that have backups of this volume, and would not record its rewind now. */
  public List<String> targetsMissingRewindOf(String volume) {
    List<String> names = new ArrayList<>();
    for (BackupRecord backup : pending.backupsOf().apply(volume)) {
      if (backup.phase() == BackupRecord.Phase.READY && !names.contains(backup.target())) {
        names.add(backup.target());
      }
    }
    names.removeIf(
        name -> targets.cached().get(name).filter(it -> isUnwritable(it.value())).isEmpty());
    return names;
  }

  private static boolean isUnwritable(TargetRecord target) {
    return target.spec().readOnly() || target.refusesNotes().isPresent() || !target.available();
  }
}
