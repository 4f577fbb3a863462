package io.ashlar.store;

import java.util.function.Supplier;

/**
 * Serializes all work on one disk's store, which may run on a disk loop while its pool stays on the
 * store loop (docs/internals/data-loops.md#disk-loops).
 *
 * <p>Invariant: the store executes the pool's calls in the order in which they were made, and the
 * pool receives the store's callbacks in the order in which they were made. So the pool cannot tell
 * where the store runs, except that callbacks arrive later.
 */
public interface Strand {
  /** For a store that never leaves the pool's loop. */
  Strand NONE = new Strand() {};

  /** Executes all earlier calls and then this one, on the caller's thread. May wait for a task. */
  default <T> T get(Supplier<T> call) {
    return call.get();
  }

  /** Like {@link #get}, without a result. */
  default void run(Runnable call) {
    var _ =
        get(() -> {
          call.run();
          return null;
        });
  }

  /** Executes the call now or later, after all earlier ones. The pool's loop only. */
  default void post(Runnable call) {
    call.run();
  }

  /** Runs a callback on the pool's loop, now or later. Called from within the strand. */
  default void complete(Runnable callback) {
    callback.run();
  }

  /** Reports a request that is large or follows a deep queue. The pool's loop only. */
  default void noteHeavyRequest() {}

  /** Whether the store now runs on its disk loop, so that {@link #get} is expensive. */
  default boolean isOffloaded() {
    return false;
  }
}
