package io.ashlar.store.replica;

import io.ashlar.model.Address;
import io.ashlar.model.Version;
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.MapCache.HoldCallback;
import io.ashlar.store.map.MapCache.Need;
import io.ashlar.store.map.VolumeMap;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Pins the index pages that a write needs. Invariant: writes to the volume proceed in submission
 * order, however long their pages take to load. Loop thread only.
 */
public final class WritePins {
  private final ReplicaContent content;
  private final MapCache cache;
  private final OperationSequencer sequencer = new OperationSequencer();

  WritePins(ReplicaContent content, ReplicaIo io) {
    this.content = content;
    this.cache = io.cache();
  }

  OperationSequencer.Slot enqueue() {
    return sequencer.enqueue();
  }

  /** The operations that wait for index pages, or behind one that does. */
  public int waiting() {
    return sequencer.waiting();
  }

  /**
   * @param first an address; writes to a snapshot have a single writer and are not sequenced
   */
  public void hold(long first, long end, Need need, Consumer<Hold> then) {
    VolumeMap map = content.map(Address.snapshot(first));
    if (map == null) {
      then.accept(Hold.of(List.of()));
    } else if (map.snapshot() != 0) {
      cache.hold(map, Address.block(first), Address.block(end), need, Version.NONE, then::accept);
    } else {
      hold(enqueue(), first, end, need, then);
    }
  }

  /**
   * Continues a write that the update buffer accepts, without pins.
   *
   * @param isNewest asked in the write's turn. If an earlier one has a higher version, it needs
   *     pins
   */
  void skipIfNewest(long first, long end, BooleanSupplier isNewest, Consumer<Hold> then) {
    OperationSequencer.Slot slot = enqueue();
    slot.ready(() -> {
      if (isNewest.getAsBoolean()) {
        then.accept(new Hold());
        return true;
      }
      hold(slot, first, end, Need.WRITE, then);
      return false;
    });
  }

  private void hold(
      OperationSequencer.Slot slot, long first, long end, Need need, Consumer<Hold> then) {
    HoldCallback held =
        hold ->
            slot.ready(() -> {
              then.accept(hold);
              return true;
            });
    cache.hold(
        content.map(),
        first,
        end,
        need,
        Version.NONE,
        hold -> holdNewestSnapshot(hold, first, end, need, held));
  }

  /** Also pins the newest snapshot's pages, which may receive the replaced blocks. */
  void holdNewestSnapshot(Hold hold, long first, long end, Need need, HoldCallback done) {
    Optional<SnapshotChain.Layer> newest = content.snapshots().newest();
    if (hold == null || newest.isEmpty() || need == Need.RAISE) {
      done.done(hold);
      return;
    }
    cache.hold(
        newest.get().map,
        first,
        end,
        Need.READ,
        Version.NONE,
        more -> {
          if (more == null) {
            hold.release();
          }
          done.done(more == null ? null : Hold.of(List.of(hold, more)));
        });
  }
}
