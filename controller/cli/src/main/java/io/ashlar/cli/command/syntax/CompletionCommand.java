package io.ashlar.cli.command.syntax;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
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

  /** Bash splits its own words at = and :, so the script splits the line itself. */
  private String script() {
    return switch (shell) {
      case bash ->
          """
          _ashlar() {
            local line=${COMP_LINE:0:COMP_POINT} words last
            read -ra words <<<"$line"
            [[ $line != *' ' ]] || words+=('')
            last=${words[${#words[@]}-1]}
            COMPREPLY=($("$1" __complete "${words[@]:1}" 2>/dev/null))
            COMPREPLY=("${COMPREPLY[@]#"${last%"$2"}"}")
            [[ ${COMPREPLY[0]-} != *= ]] || compopt -o nospace
          }
          complete -o default -F _ashlar ashlar\
          """;
      case zsh ->
          """
          _ashlar() {
            local -a found=($("${words[1]}" __complete "${(@)words[2,CURRENT]}" 2>/dev/null))
            compadd -S '' -- ${(M)found:#*=} || compadd -- $found || _files
          }
          compdef _ashlar ashlar\
          """;
      case fish ->
          "complete -c ashlar -a '(ashlar __complete (commandline -opc)[2..-1] (commandline -ct))'";
    };
  }
}
