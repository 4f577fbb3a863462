package io.ashlar.runtime;

import static io.ashlar.model.Invariants.check;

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

  /**
   * Takes a payload, or null, and lends its bytes to another loop without copying. The loan has its
   * own reference count, and its last release posts the release of the original. So no count or
   * pool is shared between threads.
   *
   * @param back from the borrower's loop to the caller's
   */
  static Payload lend(Payload payload, Mailbox back) {
    check(back.to.inLoop(), "Payload lent outside its loop");
    return payload == null
        ? null
        : Payload.of(payload.view(), payload.lengthBytes(), _ -> back.post(payload::release));
  }
}
