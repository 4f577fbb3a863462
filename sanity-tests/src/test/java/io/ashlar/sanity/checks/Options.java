package io.ashlar.sanity.checks;

import io.ashlar.sanity.checks.Check.Tier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/** The command line of {@code deploy/dev/verify}. No library is available before the build. */
record Options(
    Mode mode,
    List<Definition> named,
    Set<Tier> without,
    int minutes,
    int part,
    int parts,
    boolean list) {
  static final String USAGE =
      """
      usage: deploy/dev/verify [OPTION...] [SELECTION]
        (no selection)     the default tier: unit tests, CSI conformance and the demo
        CHECK...           these checks at small counts; the number may be left out
        --short CHECK...   these checks at the counts of every CI run
        --large CHECK...   these checks at large counts
        --changed          what the changes since ASHLAR_BASE can break; by default since the upstream branch or main
        --all              every check at small counts
        --full [CHECK...]  every check; large counts for all of them, or only for those named
        --due MINUTES      the checks whose code has changed since their last pass, the oldest first, as many as fit
        --ci               what .ci/run runs: the fixed checks, and with ASHLAR_BASE some of --changed
      options:
        --no-guests        leave out the checks with emulated machines
        --no-benchmarks    leave out the benchmarks
        --part I/N         only the Ith of N parts of about the same duration
        --record           implied: prints the trailers with which the next commit records the passes
        --list             print the selected checks instead of running them
      checks:
      """;

  enum Mode {
    DEFAULT,
    SMALL,
    SHORT,
    LARGE,
    CHANGED,
    ALL,
    FULL,
    DUE,
    CI
  }

  /** Ends the program with the usage and status 2. */
  static final class UsageException extends RuntimeException {
    UsageException(String message) {
      super(message);
    }
  }

  static Options parse(List<String> arguments, List<Definition> checks) {
    Deque<String> words = new ArrayDeque<>();
    for (String argument : arguments) {
      words.addAll(List.of(argument.split("(?<=^--part)=", 2)));
    }
    List<String> modes = new ArrayList<>();
    List<Definition> named = new ArrayList<>();
    Set<Tier> without = new HashSet<>();
    int minutes = 0;
    String part = "1/1";
    while (!words.isEmpty()) {
      String word = words.remove();
      switch (word) {
        case "--list", "--record" -> {}
        case "--no-guests" -> without.add(Tier.GUEST);
        case "--no-benchmarks" -> without.add(Tier.BENCHMARK);
        case "--part" ->
            part = value(word, words.poll(), "[1-9][0-9]?/[1-9][0-9]?", "I/N, such as 2/8");
        case "--short", "--large", "--changed", "--all", "--full", "--ci" -> modes.add(word);
        case "--due" -> {
          modes.add(word);
          minutes =
              Integer.parseInt(value(word, words.poll(), "[1-9][0-9]{0,4}", "minutes, such as 30"));
        }
        default -> named.add(find(word, checks));
      }
    }
    int index = Integer.parseInt(part.split("/")[0]);
    int parts = Integer.parseInt(part.split("/")[1]);
    require(index <= parts, "invalid --part '" + part + "': expected I/N, such as 2/8");
    return new Options(
        mode(modes, !named.isEmpty()),
        named,
        without,
        minutes,
        index,
        parts,
        arguments.contains("--list"));
  }

  private static Mode mode(List<String> flags, boolean hasNames) {
    require(flags.size() < 2, String.join(" and ", flags) + " cannot be combined");
    if (flags.isEmpty()) {
      return hasNames ? Mode.SMALL : Mode.DEFAULT;
    }
    String flag = flags.getFirst();
    Mode mode = Mode.valueOf(flag.substring(2).toUpperCase(Locale.ROOT));
    if (hasNames) {
      require(
          Set.of(Mode.SHORT, Mode.LARGE, Mode.FULL).contains(mode), flag + " takes no check names");
      return mode;
    }
    require(mode != Mode.LARGE, "--large needs the names of checks");
    return mode == Mode.SHORT ? Mode.DEFAULT : mode;
  }

  private static Definition find(String name, List<Definition> checks) {
    for (Definition check : checks) {
      if (name.equals(check.name()) || name.equals(check.shortName())) {
        return check;
      }
    }
    throw new UsageException(
        "unknown %s '%s'".formatted(name.startsWith("-") ? "option" : "check", name));
  }

  static String value(String name, String given, String pattern, String expected) {
    String value = Objects.toString(given, "");
    require(
        value.matches(pattern), "invalid %s '%s': expected %s".formatted(name, value, expected));
    return value;
  }

  static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new UsageException(otherwise);
    }
  }
}
