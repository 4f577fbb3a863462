package io.ashlar.store.map;

/**
 * A trampoline: runs steps in sequence without growing the stack when they complete synchronously.
 * Loop thread only.
 */
public abstract class Steps {
  private boolean running;
  private boolean over;

  /** Starts a step, which calls {@link #stepped} on completion. Returns false if none is left. */
  protected abstract boolean step();

  public final void start() {
    running = true;
    do {
      over = false;
    } while (step() && over);
    running = false;
  }

  protected final void stepped() {
    over = true;
    if (!running) {
      start();
    }
  }
}
