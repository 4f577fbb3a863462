package io.ashlar.cli.internal.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Shell completion. The scripts, and kubectl, get their candidates from {@code ashlar __complete}.
 */
@Command(
    name = "completion",
    mixinStandardHelpOptions = true,
    description = {
      "Prints a shell completion script.",
      "Example: source <(ashlar completion bash)"
    })
public final class CompletionCommand implements Runnable {
  /** The supported shells. */
  enum Shell {
    bash,
    zsh,
    fish
  }

  @Parameters(index = "0", paramLabel = "SHELL", description = "One of ${COMPLETION-CANDIDATES}.")
  private Shell shell;

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    spec.commandLine().getOut().println(script());
  }

  private String script() {
    return switch (shell) {
      case bash ->
          """
          _ashlar() { COMPREPLY=($("$1" __complete "${COMP_WORDS[@]:1:COMP_CWORD}")); }
          complete -o default -F _ashlar ashlar\
          """;
      case zsh ->
          """
          _ashlar() { compadd -- $("${words[1]}" __complete "${(@)words[2,CURRENT]}") || _files; }
          compdef _ashlar ashlar\
          """;
      case fish ->
          "complete -c ashlar -a '(ashlar __complete (commandline -opc)[2..-1] (commandline -ct))'";
    };
  }

  /**
   * @param words after the program's name; the last one is being typed, and may be empty
   */
  public static List<String> candidates(CommandLine root, List<String> words) {
    String partial = words.isEmpty() ? "" : words.getLast();
    CommandLine command = root;
    String previous = "";
    for (String word : words.subList(0, Math.max(0, words.size() - 1))) {
      command = command.getSubcommands().getOrDefault(word, command);
      previous = word;
    }
    Map<String, OptionSpec> options = command.getCommandSpec().optionsMap();
    OptionSpec option = options.get(previous);
    List<String> all = new ArrayList<>();
    if (option != null && option.arity().min() > 0) {
      Optional.ofNullable(option.completionCandidates()).ifPresent(it -> it.forEach(all::add));
    } else {
      all.addAll(
          partial.startsWith("-") ? options.keySet() : command.getHelp().subcommands().keySet());
    }
    return all.stream().filter(it -> it.startsWith(partial)).sorted().toList();
  }
}
