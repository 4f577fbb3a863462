package io.ashlar.cli;

import java.io.Console;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine;

/** The interactive terminal, if there is one. */
final class Terminal {
  private Terminal() {}

  /** Since JDK 25 there is no console again where in- or output is something else. */
  @SuppressWarnings("SystemConsoleNull")
  static Optional<Console> console() {
    return Optional.ofNullable(System.console()).filter(Console::isTerminal);
  }

  /** Names come from other users, and must not carry escape sequences to the screen. */
  static String printable(String text) {
    return text.replaceAll("[\\p{Cc}\\p{Cf}]", "?");
  }

  /** Turns wrapping off meanwhile, because a wrapped line cannot be redrawn. */
  static String overwriteLine(String line) {
    return "\r\033[K\033[?7l" + line + "\033[?7h";
  }

  /** In capitals, and in color where that is wanted. */
  static String severity(String level) {
    String color =
        switch (level) {
          case "ok" -> "green";
          case "warning" -> "yellow";
          case "critical" -> "red";
          default -> "blue";
        };
    return CommandLine.Help.Ansi.AUTO.string(
        "@|bold,%s %s|@".formatted(color, level.toUpperCase(Locale.ROOT)));
  }

  static String clearScreen() {
    return "\033[H\033[J";
  }
}
