package io.ashlar.cli.command.syntax;

import io.ashlar.cli.client.generated.VolumeState;
import io.ashlar.model.VolumeParameter;
import io.ashlar.model.VolumeParameter.Support;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The candidates for the word that is being typed. An argument's label says what it names. */
public final class Completion {
  /** Other users choose names, and a shell inserts a candidate without quoting it. */
  private static final Pattern SHELL_SAFE = Pattern.compile("[-\\w./@:=+]+");

  private Completion() {}

  /**
   * @param words after the program's name; the last one is being typed, and may be empty
   */
  public static List<String> candidates(CommandLine root, List<String> words) {
    String partial = words.isEmpty() ? "" : words.getLast();
    List<String> before = words.subList(0, Math.max(0, words.size() - 1));
    Invocation typed = Invocation.of(root, before);
    if (before.contains("get") && !partial.startsWith("-") && pendingOption(typed).isEmpty()) {
      // With the name that is being typed, 'get volume' no longer means the list.
      typed =
          Invocation.of(
              root, before.stream().map(it -> it.equals("get") ? "describe" : it).toList());
    }
    if (typed.command().getCommand() instanceof HelpCommand) {
      typed = Invocation.of(root, typed.arguments());
    }
    return all(typed, partial)
        .filter(it -> it.startsWith(partial) && SHELL_SAFE.matcher(it).matches())
        .distinct()
        .sorted()
        .toList();
  }

  private static Optional<OptionSpec> pendingOption(Invocation typed) {
    return typed.arguments().isEmpty()
        ? Optional.empty()
        : typed.optionWithValue(typed.arguments().getLast());
  }

  private static Stream<String> all(Invocation typed, String partial) {
    CommandSpec spec = typed.command().getCommandSpec();
    Optional<OptionSpec> pending = pendingOption(typed);
    if (pending.isPresent()) {
      return values(typed, pending.get(), partial);
    }
    if (partial.startsWith("-") && partial.contains("=")) {
      String name = partial.substring(0, partial.indexOf('='));
      return typed.optionWithValue(name).stream()
          .flatMap(it -> values(typed, it, ""))
          .map(it -> name + "=" + it);
    }
    if (partial.startsWith("-")) {
      return spec.options().stream()
          .filter(it -> !it.hidden())
          .flatMap(it -> Stream.of(it.names()));
    }
    return Stream.concat(
        spec.subcommands().entrySet().stream()
            .filter(it -> !it.getValue().getCommandSpec().usageMessage().hidden())
            .map(Map.Entry::getKey),
        spec.positionalParameters().stream()
            .filter(it -> it.index().contains(typed.operands().size()))
            .flatMap(it -> values(typed, it, partial)));
  }

  private static Stream<String> values(Invocation typed, ArgSpec argument, String partial) {
    String path = Invocation.path(typed.command());
    if (argument.completionCandidates() != null) {
      return StreamSupport.stream(argument.completionCandidates().spliterator(), false);
    }
    return switch (argument.paramLabel()) {
      case "KEY=VALUE" -> parameters(path.equals("volume set"), partial);
      case "STATE" -> VolumeState.KNOWN.stream().map(VolumeState::text);
      case String choices when choices.contains("|") -> Stream.of(choices.split("\\|"));
      default -> ClusterNames.of(kind(path, argument), typed.arguments()).stream();
    };
  }

  /** The kind of existing object that the argument names, if it names one. */
  private static String kind(String path, ArgSpec argument) {
    String label = argument.paramLabel().toLowerCase(Locale.ROOT);
    if (argument instanceof OptionSpec option) {
      return label.equals("name") ? option.longestName().substring(2) : label;
    }
    if (path.matches(".* (create|import)")
        || (path.equals("backup restore") && label.equals("volume"))) {
      return "";
    }
    String noun = path.replaceFirst("(.* )?(\\S+) \\S+", "$2");
    return label.matches("name|id") || noun.equals("trash") ? noun : label;
  }

  private static Stream<String> parameters(boolean onlyMutable, String partial) {
    String prefix = partial.startsWith(VolumeParameter.PREFIX) ? VolumeParameter.PREFIX : "";
    return VolumeParameter.with(Support.MUTABLE, Support.IMMUTABLE).stream()
        .filter(it -> !onlyMutable || it.support() == Support.MUTABLE)
        .flatMap(parameter ->
            (partial.contains("=") ? choices(parameter) : Stream.of(""))
                .map(it -> prefix + parameter.text() + "=" + it));
  }

  private static Stream<String> choices(VolumeParameter parameter) {
    return switch (parameter.type()) {
      case FLAG -> Stream.of("true", "false");
      case COUNT -> Stream.of("0", "1", "2", "3", "4", "5");
      case MODE -> Stream.of("soft", "hard", "alwayson");
      case AUTO_FLAG, CODEC, SECTOR, SQUASH, READ_POLICY, CLONE_MODE ->
          Stream.of(parameter.type().expected().split(", | or "));
      default -> Stream.empty();
    };
  }
}
