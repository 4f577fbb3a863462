package io.ashlar.cli.view;

import java.io.Console;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine;

/** The interactive terminal, if there is one. */
public final class Terminal {
  private Terminal() {}

  /** Since JDK 25, System.console() is null again if input or output is redirected. */
  @SuppressWarnings("SystemConsoleNull")
  public static Optional<Console> console() {
    return Optional.ofNullable(System.console()).filter(Console::isTerminal);
  }

  /** Names come from other users, and must not carry escape sequences to the screen. */
  public static String printable(String text) {
    return text.replaceAll("[\\p{Cc}\\p{Cf}]", "?");
  }

  /** Turns wrapping off meanwhile, because a wrapped line cannot be redrawn. */
  static String overwriteLine(String line) {
    return "\r\033[K\033[?7l" + line + "\033[?7h";
  }

  /** In capitals, and in color if the terminal supports it. */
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

  public static String clearScreen() {
    return "\033[H\033[J";
  }
}
