package io.ashlar.quarantine;

import io.ashlar.env.Link;
import io.ashlar.env.RecordStore;
import io.ashlar.env.Timers;
import io.ashlar.model.VolumeId;
import io.ashlar.model.VolumeView;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A part of a node that the daemon can start without. Its entry points mark the exceptions that
 * pass through them, and the innermost mark counts. Nothing is caught for good: the process still
 * ends.
 *
 * @param id a volume's, or {@code CLASS/ID} of a disk
 */
public record Culprit(Kind kind, String id) {
  private static final int CAUSES_MAX = 16;

  public enum Kind {
    COORDINATOR,
    REPLICA,
    DISK
  }

  /** Travels as a suppressed exception, so that the failure keeps its type. */
  private static final class Mark extends RuntimeException {
    private final transient Culprit culprit;

    Mark(Culprit culprit) {
      super(culprit.toString(), null, false, false);
      this.culprit = culprit;
    }
  }

  public static Culprit coordinator(VolumeId volume) {
    return new Culprit(Kind.COORDINATOR, volume.value());
  }

  public static Culprit replica(VolumeId volume) {
    return new Culprit(Kind.REPLICA, volume.value());
  }

  public static Culprit disk(String diskClass, long diskId) {
    return new Culprit(Kind.DISK, "%s/%016x".formatted(diskClass, diskId));
  }

  public boolean isDiskOf(String diskClass) {
    return kind == Kind.DISK && id.startsWith(diskClass + "/");
  }

  /** Empty for a lack of memory, which strikes whichever part allocates next. */
  public static Optional<Culprit> of(Throwable failure) {
    Culprit innermost = null;
    Throwable cause = failure;
    for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
      if (cause instanceof OutOfMemoryError) {
        return Optional.empty();
      }
      for (Throwable suppressed : cause.getSuppressed()) {
        if (suppressed instanceof Mark mark) {
          innermost = mark.culprit;
        }
      }
      cause = cause.getCause();
    }
    return Optional.ofNullable(innermost);
  }

  /** Marks the failure, unless an inner part has. The caller rethrows it. */
  public void blame(Throwable failure) {
    if (!(failure instanceof OutOfMemoryError) && of(failure).isEmpty()) {
      failure.addSuppressed(new Mark(this));
    }
  }

  public void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error failure) {
      blame(failure);
      throw failure;
    }
  }

  public <T> T get(Supplier<T> task) {
    try {
      return task.get();
    } catch (RuntimeException | Error failure) {
      blame(failure);
      throw failure;
    }
  }

  public Runnable task(Runnable task) {
    return () -> run(task);
  }

  /** The result is not equal to the loop, so it cannot serve to compare loops. */
  public Timers timers(Timers loop) {
    return new Timers() {
      @Override
      public void after(long delayNanos, Runnable task) {
        loop.after(delayNanos, task(task));
      }

      @Override
      public boolean inLoop() {
        return loop.inLoop();
      }

      @Override
      public long stalledNanos(long windowNanos) {
        return loop.stalledNanos(windowNanos);
      }
    };
  }

  public <M> Link.Handler<M> handler(Link.Handler<M> handler) {
    return new Link.Handler<>() {
      @Override
      public void opened(Link<M> link) {
        run(() -> handler.opened(link));
      }

      @Override
      public void received(Link<M> link, M message) {
        try { // every request passes here, so it allocates no lambda
          handler.received(link, message);
        } catch (RuntimeException | Error failure) {
          blame(failure);
          throw failure;
        }
      }

      @Override
      public void closed(Link<M> link, String reason) {
        run(() -> handler.closed(link, reason));
      }
    };
  }

  public RecordStore.Callback callback(RecordStore.Callback callback) {
    return new RecordStore.Callback() {
      @Override
      public void done(VolumeView view) {
        run(() -> callback.done(view));
      }

      @Override
      public void refused(VolumeView view) {
        run(() -> callback.refused(view));
      }

      @Override
      public void unknown(String reason) {
        run(() -> callback.unknown(reason));
      }

      @Override
      public void gone() {
        run(callback::gone);
      }

      @Override
      public void withheld() {
        run(callback::withheld);
      }
    };
  }

  /** As fields of a log line. */
  @Override
  public String toString() {
    return "part=%s %s=%s"
        .formatted(kind.name().toLowerCase(Locale.ROOT), kind == Kind.DISK ? "disk" : "volume", id);
  }
}
