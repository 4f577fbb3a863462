package io.ashlar.sanity.backup;

/**
 * What a {@link HistoryRun} does, with how often each occurs in a round of the model test, and of
 * the soak test.
 */
enum HistoryOperation {
  WRITE(8, 5),
  TRIM(4, 2),
  RESIZE(1, 1),
  SNAPSHOT(3, 1),
  DELETE_SNAPSHOT(1, 1),
  CLONE(2, 2),
  ROLLBACK(2, 1),
  FAILOVER(1, 0),
  BACKUP(5, 2),
  PRUNE(2, 1),
  RESTORE(1, 1),
  DELTA(4, 1),
  REWIND(0, 1),
  MOVE(0, 1),
  TRASH(0, 1),
  REBUILD(0, 1);

  final int weight;
  final int soakWeight;

  HistoryOperation(int weight, int soakWeight) {
    this.weight = weight;
    this.soakWeight = soakWeight;
  }
}
