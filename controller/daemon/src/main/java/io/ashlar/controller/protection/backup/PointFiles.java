package io.ashlar.controller.protection.backup;

import io.ashlar.control.v1.FileQuery;
import io.ashlar.control.v1.ReadFilesReply;
import io.ashlar.controller.snapshot.TakenSnapshot;
import io.ashlar.controller.state.BackupRecord;

/**
 * Reads files from backups and snapshots, which a node mounts. Refuses as in progress until the
 * node has the response.
 */
public interface PointFiles {
  /**
   * @param keySecret has the volume's wrapping key; empty for the cluster key or key file
   */
  ReadFilesReply read(BackupRecord backup, FileQuery query, String keySecret);

  ReadFilesReply read(TakenSnapshot snapshot, FileQuery query, String keySecret);
}
