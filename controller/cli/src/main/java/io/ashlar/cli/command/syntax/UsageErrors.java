package io.ashlar.cli.command.syntax;

import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.view.Terminal;
import io.ashlar.model.VolumeParameter;
import java.io.PrintWriter;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Explains a command line that does not parse in a few lines, instead of with the whole help. */
public final class UsageErrors implements IParameterExceptionHandler {
  /** Users run what is suggested, so only these verbs, which destroy nothing, ever are. */
  private static final Set<String> HARMLESS_VERBS =
      Set.of(
          "list",
          "get",
          "create",
          "history",
          "diagnose",
          "verify",
          "wait",
          "status",
          "top",
          "events",
          "preflight",
          "whoami",
          "version",
          "help",
          "completion");

  private static final Set<String> DESTRUCTIVE_OPTIONS =
      Set.of(
          "--yes",
          "--force",
          "--erase",
          "--all",
          "--replace",
          "--snapshots",
          "--now",
          "--no-safety-snapshot",
          "--user-is-gone",
          "--rollback");

  @Override
  public int handleParseException(ParameterException invalid, String[] words) {
    CommandLine command = invalid.getCommandLine();
    List<String> lines =
        invalid instanceof UnmatchedArgumentException unmatched
                && !unmatched.getUnmatched().isEmpty()
            ? unknown(command, unmatched.getUnmatched().getFirst())
            : malformed(command, invalid);
    PrintWriter error = command.getErr();
    error.print("ashlar: ");
    lines.stream().filter(it -> !it.isEmpty()).map(Terminal::printable).forEach(error::println);
    if (command.getSubcommands().isEmpty() || invalid instanceof UnmatchedArgumentException) {
      error.printf("See '%s --help'.%n", command.getCommandSpec().qualifiedName());
    } else {
      command.usage(error);
    }
    error.flush();
    return ExitCodes.INVALID_USAGE;
  }

  private static List<String> malformed(CommandLine command, ParameterException invalid) {
    // The parser takes an unknown option's value for an operand, and may fail on that first.
    Optional<String> unknown =
        command.getUnmatchedArguments().stream().filter(it -> it.startsWith("-")).findFirst();
    if (unknown.isPresent()) {
      return unknown(command, unknown.get());
    }
    String hint = "";
    if (invalid.getArgSpec() instanceof OptionSpec option
        && option.longestName().equals("--output")) {
      hint = "To select fields, pipe -o json into jq.";
    } else if (Invocation.path(command).equals("backup ls")) {
      hint = "This lists the files in one backup. 'ashlar backup list' lists the backups.";
    }
    return List.of(
        invalid.getMessage().replaceFirst("(positional )?parameter at index \\S+ ", "argument "),
        hint);
  }

  private static List<String> unknown(CommandLine command, String word) {
    if (word.equals("--all")
        && command.getCommandName().equals("delete")
        && command.getParent().getSubcommands().containsKey("list")) {
      String noun = command.getParent().getCommandSpec().qualifiedName();
      return List.of(
          "'%s delete' has no option --all".formatted(noun),
          "To delete all that are listed, run: %s list -o name | xargs -n1 %s delete%s"
              .formatted(
                  noun,
                  noun,
                  command.getCommandSpec().findOption("--yes") == null ? "" : " --yes"));
    }
    if (word.startsWith("-")) {
      String name = word.replaceFirst("=.*", "");
      return List.of("unknown option '%s'".formatted(name), optionHint(command, name));
    }
    return command.getSubcommands().isEmpty()
        ? List.of(
            "unexpected argument '%s'".formatted(word),
            command.getCommandName().equals("get") ? "'get' shows one object, and 'list' all." : "")
        : List.of("unknown command '%s'".formatted(word), commandHint(command, word));
  }

  private static String optionHint(CommandLine command, String name) {
    CommandSpec spec = command.getCommandSpec();
    List<String> operands = spec.positionalParameters().stream().map(ArgSpec::paramLabel).toList();
    String key = name.replaceFirst("^-+", "");
    if (operands.contains("KEY=VALUE")
        && VolumeParameter.find(VolumeParameter.PREFIX + key).isPresent()) {
      return "Write this parameter as %s=VALUE, without dashes.".formatted(key);
    }
    if (name.matches("-n|--namespace")) {
      return operands.contains("VOLUME") || operands.contains("BACKUP")
          ? "Name a claim as NAMESPACE/CLAIM."
          : "This command does not work by namespace.";
    }
    if (name.matches("--sort-by|--field-selector")) {
      return "To sort or filter, pipe -o json into jq.";
    }
    if (name.equals("--ignore-not-found")) {
      return "A missing object gives exit code 3, which a script can ignore.";
    }
    return similar(
        name,
        spec.optionsMap().keySet().stream()
            .filter(it -> it.startsWith("--") && !DESTRUCTIVE_OPTIONS.contains(it)));
  }

  private static String commandHint(CommandLine command, String word) {
    return switch ((Invocation.path(command) + " " + word).strip()) {
      case "clone", "volume clone", "volume copy" ->
          "To clone a volume, run 'ashlar volume create NEW --from-volume VOLUME'.";
      case "snapshot restore" ->
          "To copy a snapshot, run 'ashlar volume create NEW --from-snapshot SNAPSHOT'.";
      case "recover", "undo", "volume restore", "volume undelete" ->
          "'ashlar restore NAMESPACE/CLAIM' gets data back, and 'ashlar volume history' lists what"
              + " there is.";
      case "volume expand", "volume grow" ->
          "Raise the claim's request, or use 'ashlar volume resize'.";
      case "schedule create", "mirror create", "backup target create", "backup target add" ->
          "'set' creates one.";
      case "cordon", "uncordon", "drain" -> "That is 'ashlar node %s NODE'.".formatted(word);
      case "schedule edit", "backup target edit" -> "'update' changes single fields.";
      case String verb when Invocation.LEADING_VERBS.contains(verb) ->
          "Follow it with one kind of object, such as volume, snapshot, backup or node.";
      default ->
          similar(
              word,
              command.getSubcommands().values().stream()
                  .filter(
                      it -> CommandTree.isGroup(it) || HARMLESS_VERBS.contains(it.getCommandName()))
                  .map(CommandLine::getCommandName));
    };
  }

  /** Suggests a name that the word abbreviates, or misspells by about one letter. */
  private static String similar(String word, Stream<String> names) {
    Set<String> variants = withoutOneLetter(word);
    return names
        .filter(it ->
            word.length() > 2
                && (it.startsWith(word) || !Collections.disjoint(variants, withoutOneLetter(it))))
        .findFirst()
        .map("Did you mean '%s'?"::formatted)
        .orElse("");
  }

  private static Set<String> withoutOneLetter(String word) {
    Set<String> variants = new HashSet<>(Set.of(word));
    for (int i = 0; i < word.length(); i++) {
      variants.add(word.substring(0, i) + word.substring(i + 1));
    }
    return variants;
  }
}
