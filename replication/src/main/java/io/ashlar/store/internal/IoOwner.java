package io.ashlar.store.internal;

import java.util.function.BooleanSupplier;

/**
 * The originator of a read.
 *
 * @param cancelled once true it stays true, and queued reads are dropped
 */
public record IoOwner(IoClass ioClass, BooleanSupplier cancelled) {
  public static final IoOwner CLIENT = of(IoClass.CLIENT);
  public static final IoOwner COPY = of(IoClass.COPY);

  /** An owner that never cancels. */
  public static IoOwner of(IoClass ioClass) {
    return new IoOwner(ioClass, () -> false);
  }
}
