package io.ashlar.runtime;

import static io.ashlar.model.Invariants.check;

import io.ashlar.block.BlockRun;
import io.ashlar.block.Payload;
import io.ashlar.env.Timers;
import java.util.ArrayList;
import java.util.List;

/**
 * One direction of an ordered channel between two loops. Tasks posted in one turn cross as a batch,
 * which saves wake-ups and lets the store append them together. Sending loop only.
 */
final class Mailbox {
  private final Timers from;
  private final Timers to;
  private List<Runnable> pending = new ArrayList<>();

  Mailbox(Timers from, Timers to) {
    this.from = from;
    this.to = to;
  }

  void post(Runnable task) {
    check(from.inLoop(), "Mailbox used outside its sending loop");
    if (pending.isEmpty()) {
      from.after(0, this::flush);
    }
    pending.add(task);
  }

  private void flush() {
    List<Runnable> batch = pending;
    pending = new ArrayList<>();
    to.after(0, () -> batch.forEach(Runnable::run));
  }

  /** See {@link Payload#lend}. Takes a payload, or null. */
  static Payload lend(Payload payload, Mailbox back) {
    check(back.to.inLoop(), "Payload lent outside its loop");
    return payload == null ? null : payload.lend(back::post);
  }

  /** See {@link BlockRun#lend}. */
  static BlockRun lend(BlockRun run, Mailbox back) {
    check(back.to.inLoop(), "Payload lent outside its loop");
    return run.lend(back::post);
  }
}
