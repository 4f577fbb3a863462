package io.ashlar.node.loop;

import io.ashlar.block.BlockRequest.Kind;
import io.ashlar.block.BlockRequest.Status;
import java.util.Optional;

/**
 * Counts the requests that a device has failed, and can make the device fail-stop. File system
 * tools ignore I/O errors: e2fsck empties a journal that it could not replay. So while the latch is
 * armed, the first failure rejects every later write, which leaves what a power loss would.
 * Thread-safe.
 */
public final class FailureLatch {
  /** Which failures trip the latch. */
  public enum Trigger {
    WRITES,
    READS_AND_WRITES
  }

  /** A failed request. */
  public record Failure(Kind kind, Status status) {}

  private Optional<Trigger> trigger = Optional.empty();
  private volatile Optional<Failure> tripped = Optional.empty();
  private Optional<Failure> last = Optional.empty();
  private long count;

  public synchronized void arm(Trigger on) {
    trigger = Optional.of(on);
    tripped = Optional.empty();
  }

  public synchronized void release() {
    trigger = Optional.empty();
    tripped = Optional.empty();
  }

  public synchronized void failed(Kind kind, Status status) {
    count++;
    last = Optional.of(new Failure(kind, status));
    if (trigger.isPresent()
        && tripped.isEmpty()
        && (kind != Kind.READ || trigger.get() == Trigger.READS_AND_WRITES)) {
      tripped = last;
    }
  }

  /** The failure that has tripped it. */
  public Optional<Failure> tripped() {
    return tripped;
  }

  public boolean rejects(Kind kind) {
    return tripped.isPresent() && kind != Kind.READ;
  }

  public synchronized long count() {
    return count;
  }

  /** The last failure, if there was one since {@link #count} returned this. */
  public synchronized Optional<Failure> since(long earlierCount) {
    return count > earlierCount ? last : Optional.empty();
  }
}
