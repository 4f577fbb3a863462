package io.ashlar.cli;

import java.io.Console;
import java.util.Optional;

/** Somebody who reads and can answer. */
final class Terminal {
  private Terminal() {}

  /** Since JDK 25 there is no console again where in- or output is something else. */
  @SuppressWarnings("SystemConsoleNull")
  static Optional<Console> console() {
    return Optional.ofNullable(System.console()).filter(Console::isTerminal);
  }
}
