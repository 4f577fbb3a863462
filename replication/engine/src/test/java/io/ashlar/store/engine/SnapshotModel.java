package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.model.Address;
import io.ashlar.model.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Of each block everything that was written to it: what snapshots have to hold follows from that.
 */
final class SnapshotModel {
  /** One write or trim. */
  record Written(BlockKind kind, long version) {
    private static final Written NOTHING = new Written(BlockKind.UNMAPPED, 0);
  }

  private final List<TreeMap<Long, Written>> history = new ArrayList<>();

  /** Whether a block may also say that it is damaged. */
  boolean mayBeDamaged;

  SnapshotModel(int blocks) {
    for (int i = 0; i < blocks; i++) {
      history.add(new TreeMap<>());
    }
  }

  /** Ascending by version; may be changed. */
  NavigableMap<Long, Written> history(int block) {
    return history.get(block);
  }

  void wrote(int block, long version) {
    history.get(block).put(version, new Written(BlockKind.DATA, version));
  }

  void trimmed(int first, int count, long version) {
    for (int block = first; block < first + count; block++) {
      history.get(block).put(version, new Written(BlockKind.TOMBSTONE, version));
    }
  }

  /** The snapshot's blocks are what was written last up to its version. */
  void check(Snapshot snapshot, BlockRun found) {
    check(found, snapshot.version(), snapshot.toString());
  }

  /** The volume's blocks are what was written last. */
  void checkNow(BlockRun found) {
    check(found, Long.MAX_VALUE, "the volume");
  }

  private void check(BlockRun found, long upTo, String of) {
    for (int i = 0; i < found.count(); i++) {
      if (mayBeDamaged && found.kinds()[i] == BlockKind.CORRUPT) {
        continue;
      }
      int block = (int) Address.block(found.firstBlock()) + i;
      var last = history.get(block).floorEntry(upTo);
      boolean data = last != null && last.getValue().kind() == BlockKind.DATA;
      boolean here = found.kinds()[i] == BlockKind.DATA;
      assertThat(here ? new Written(found.kinds()[i], found.versions()[i]) : Written.NOTHING)
          .as("block %s of %s, written: %s", block, of, history.get(block))
          .isEqualTo(data ? last.getValue() : Written.NOTHING);
      assertThat(found.kinds()[i]).isNotEqualTo(BlockKind.CORRUPT);
    }
  }
}
