package io.ashlar.backup;

import io.ashlar.backup.ObjectStore.Listed;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the stored packs of an unfinished backup, so that the next attempt does not read their
 * blocks again. A pack's content follows from the snapshot and its blocks, so an entry holds for
 * any attempt, whatever its parent. A lost or corrupt record only costs a read. Belongs to one
 * thread.
 */
final class ProgressLog {
  private static final Logger LOG = LoggerFactory.getLogger(ProgressLog.class);

  /** A record costs two requests, so it covers 64 MiB unless the upload is slow. */
  static final int RECORD_BLOCKS_MIN = 16 * Pack.BLOCKS_MAX;

  private static final Duration SLOW_UPLOAD = Duration.ofSeconds(1);
  private static final int RECORDS_PER_BACKUP = 64;
  private static final int RECORD_PACKS_MAX = 1024;

  /** From this many interruptions on, the window is as small as a record. */
  private static final int INTERRUPTIONS_COUNTED = 3;

  /**
   * Component names are part of the repository format.
   *
   * @param packs none in the record that marks the start of an attempt
   */
  record Progress(String attempt, List<StoredPack> packs) {}

  /**
   * @param blocks the {@link BlockRanges#digest} of its blocks
   */
  record StoredPack(int section, String blocks, SectionIndex.Entry entry) {}

  /** A record of an earlier attempt. Its packs are read again when their section is planned. */
  private record Earlier(String name, Instant written, int firstSection, int lastSection) {}

  private final VolumeObjects objects;
  private final String backup;
  private final int recordBlocksMin;
  private final String attempt = UUID.randomUUID().toString();
  private final List<Earlier> earlier = new ArrayList<>();
  private final List<String> names = new ArrayList<>();
  private final List<StoredPack> unrecorded = new ArrayList<>();
  private Map<Earlier, List<StoredPack>> loaded = Map.of();
  private boolean enabled;
  private long totalBlocks;
  private int interruptions;
  private long unrecordedBlocks;
  private long recordedNanos = System.nanoTime();

  ProgressLog(VolumeObjects objects, String backup, int recordBlocksMin) {
    this.objects = objects;
    this.backup = backup;
    this.recordBlocksMin = recordBlocksMin;
  }

  /** Loads the records of earlier attempts. Without this call, nothing is read or recorded. */
  void open(long blocksToUpload) {
    totalBlocks = blocksToUpload;
    enabled = totalBlocks > Pack.BLOCKS_MAX;
    if (!enabled) {
      return;
    }
    for (Listed record : objects.listing(objects.progress() + backup).values()) {
      names.add(record.name());
      List<StoredPack> packs = read(record.name());
      if (packs.isEmpty()) {
        interruptions++;
      } else {
        var sections = packs.stream().mapToInt(StoredPack::section).summaryStatistics();
        earlier.add(
            new Earlier(record.name(), record.modified(), sections.getMin(), sections.getMax()));
      }
    }
    if (totalBlocks >= recordBlocksMin && interruptions < INTERRUPTIONS_COUNTED) {
      write();
    }
  }

  private List<StoredPack> read(String name) {
    try {
      return objects
          .tryRead(objects.progress(), name, Progress.class)
          .map(Progress::packs)
          .orElse(List.of());
    } catch (BackupException failed) {
      if (failed.kind() != BackupException.Kind.DAMAGED
          && failed.kind() != BackupException.Kind.PERMANENT) {
        throw failed;
      }
      LOG.warn("event=progress_unreadable backup={} reason=\"{}\"", backup, failed.getMessage());
      return List.of();
    }
  }

  /**
   * How many blocks may be read ahead of their upload. An interruption loses those, so each one
   * quarters the limit.
   */
  long windowBlocksMax() {
    return interruptions == 0
        ? Long.MAX_VALUE
        : totalBlocks >> (2 * Math.min(interruptions, INTERRUPTIONS_COUNTED));
  }

  /** Which of these packs are recorded and still stored unchanged, by their first block. */
  Map<Long, SectionIndex.Entry> finished(int section, List<BlockRanges> packs) {
    loadRecordsOf(section);
    if (loaded.isEmpty()) {
      return new HashMap<>();
    }
    Map<String, Listed> listing = objects.listing(objects.section(section) + backup);
    Map<String, SectionIndex.Entry> intact = new HashMap<>();
    loaded.forEach((record, recorded) -> {
      for (StoredPack pack : recorded) {
        if (pack.section() == section
            && isUnchanged(listing.get(pack.entry().object()), pack, record)) {
          intact.put(pack.blocks(), pack.entry());
        }
      }
    });
    Map<Long, SectionIndex.Entry> finished = new HashMap<>();
    for (BlockRanges pack : packs) {
      SectionIndex.Entry entry = intact.get(pack.digest());
      if (entry != null) {
        finished.put(pack.firstBlock(), entry);
      }
    }
    return finished;
  }

  private void loadRecordsOf(int section) {
    Map<Earlier, List<StoredPack>> wanted = new HashMap<>();
    for (Earlier record : earlier) {
      if (record.firstSection() <= section && section <= record.lastSection()) {
        wanted.put(
            record, Optional.ofNullable(loaded.get(record)).orElseGet(() -> read(record.name())));
      }
    }
    loaded = wanted;
  }

  private static boolean isUnchanged(Listed listed, StoredPack pack, Earlier record) {
    return listed != null
        && listed.mayHaveSize(pack.entry().bytes())
        && !listed.archived()
        && !listed.modified().isAfter(record.written());
  }

  /** The pack is in the target. */
  void add(BlockRanges pack, SectionIndex.Entry entry) {
    if (!enabled) {
      return;
    }
    unrecorded.add(new StoredPack(pack.section(), pack.digest(), entry));
    unrecordedBlocks += entry.blocks();
    if (isRecordDue()) {
      write();
    }
  }

  private boolean isRecordDue() {
    boolean slow = System.nanoTime() - recordedNanos >= SLOW_UPLOAD.toNanos();
    boolean worthRequests =
        unrecordedBlocks >= recordBlocksMin || (slow && unrecordedBlocks >= Pack.BLOCKS_MAX);
    long share = Math.min(totalBlocks / RECORDS_PER_BACKUP, Pack.SECTION_BLOCKS);
    return unrecorded.size() >= RECORD_PACKS_MAX || (worthRequests && unrecordedBlocks >= share);
  }

  private void write() {
    try {
      names.add(
          objects.write(
              objects.progress(), backup, Documents.encode(new Progress(attempt, unrecorded))));
    } catch (BackupException failed) {
      if (failed.kind() != BackupException.Kind.PERMANENT) {
        throw failed;
      }
      // As under a bucket policy that lists the folders of an older release.
      LOG.warn("event=progress_not_saved backup={} reason=\"{}\"", backup, failed.getMessage());
      enabled = false;
    }
    unrecorded.clear();
    unrecordedBlocks = 0;
    recordedNanos = System.nanoTime();
  }

  /** The backup has its manifest. What cannot be deleted now is deleted with the backup. */
  void delete() {
    try {
      names.forEach(name -> objects.store().delete(objects.progress() + name));
    } catch (BackupException refused) {
      LOG.warn("event=progress_not_removed backup={} reason=\"{}\"", backup, refused.getMessage());
    }
  }
}
