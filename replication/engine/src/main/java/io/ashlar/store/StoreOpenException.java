package io.ashlar.store;

import java.io.IOException;

/** A disk cannot be opened. The message gives the reason and the remedy. */
public final class StoreOpenException extends IOException {
  private static final long serialVersionUID = 1;

  public StoreOpenException(String message, Object... arguments) {
    super(String.format(message, arguments));
  }
}
