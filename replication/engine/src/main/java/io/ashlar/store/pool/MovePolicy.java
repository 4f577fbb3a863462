package io.ashlar.store.pool;

import io.ashlar.store.ReplicaStore.Callback;
import io.ashlar.store.ReplicaStore.Result;

/** What distinguishes the {@link ShardMove} of a drain from one that balances. */
interface MovePolicy {
  /** For a disk that must be emptied: at full speed, and whatever state the data is in. */
  MovePolicy EVACUATION =
      new MovePolicy() {
        @Override
        public boolean movesCorruptBlocks() {
          return true;
        }

        @Override
        public void extentCopied(int bytes, Callback next) {
          next.done(Result.OK);
        }
      };

  /** If not, a block that cannot be read aborts the move. */
  boolean movesCorruptBlocks();

  /**
   * Called after each extent or batch of a bulk read, and so before the switch.
   *
   * @param next OK continues the move, and any other result aborts it
   */
  void extentCopied(int bytes, Callback next);
}
