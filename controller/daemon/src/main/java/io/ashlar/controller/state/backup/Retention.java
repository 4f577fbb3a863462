package io.ashlar.controller.state.backup;

import io.ashlar.controller.state.BackupRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** Which of a schedule's backups of one volume have expired. */
public final class Retention {
  private Retention() {}

  /**
   * Only usable backups count towards {@code keep}, so failures never push a good backup out.
   * Neither does one whose verification is unfinished, since damage may be the reason for it. A
   * failed backup stays until a newer one has finished.
   */
  public static List<BackupRecord> expired(
      List<BackupRecord> backups, int keep, Predicate<BackupRecord> usable) {
    List<BackupRecord> newestFirst =
        backups.stream()
            .filter(it ->
                it.phase() == BackupRecord.Phase.READY || it.phase() == BackupRecord.Phase.FAILED)
            .sorted(Comparator.comparingLong(BackupRecord::createdMillis).reversed())
            .toList();
    List<BackupRecord> expired =
        new ArrayList<>(
            newestFirst.stream()
                .skip(1)
                .filter(it -> it.phase() == BackupRecord.Phase.FAILED)
                .toList());
    // By snapshot number, which a clock that jumps cannot reorder.
    newestFirst.stream()
        .filter(usable)
        .filter(it ->
            it.verification() == BackupRecord.Verification.NONE
                || it.verification() == BackupRecord.Verification.PASSED)
        .map(BackupRecord::snapshot)
        .sorted(Comparator.reverseOrder())
        .skip(keep - 1L)
        .findFirst()
        .ifPresent(oldestKept ->
            newestFirst.stream()
                .filter(it -> it.phase() == BackupRecord.Phase.READY && it.snapshot() < oldestKept)
                .forEach(expired::add));
    return expired;
  }
}
