package io.ashlar.cli;

import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Renders the parser's model as docs/reference/commands.md, an index of what --help explains. */
record CommandReference(CommandLine root) {
  private static final String HEADER = "| Command | Purpose | Options |\n|---|---|---|\n";

  String page() {
    StringBuilder page =
        new StringBuilder(
            """
            # Commands

            `ashlar COMMAND --help` explains each command and option, with defaults and examples. The [CLI page](cli.md) covers installation, output formats and exit codes.

            <!-- Generated from the commands' help: run ManualCommandsTest with -Dashlar.updateDocs=true. -->

            """);
    page.append(
        "Every command that uses the controller also takes %s.\n"
            .formatted(names(common().stream())));
    page.append("\n## General\n\n").append(HEADER);
    children(root).filter(it -> it.getSubcommands().isEmpty()).forEach(it -> page.append(rows(it)));
    for (CommandLine group : children(root).filter(it -> !it.getSubcommands().isEmpty()).toList()) {
      page.append("\n## ashlar %s\n\n".formatted(group.getCommandName()))
          .append(HEADER)
          .append(rows(group));
    }
    return page.toString();
  }

  /** That command has no option of its own. */
  private List<OptionSpec> common() {
    return root.getSubcommands().get("whoami").getCommandSpec().options();
  }

  private static Stream<CommandLine> children(CommandLine parent) {
    return parent.getSubcommands().values().stream()
        .distinct()
        .filter(it -> !it.getCommandSpec().usageMessage().hidden());
  }

  private String rows(CommandLine command) {
    if (!command.getSubcommands().isEmpty()) {
      return children(command).map(this::rows).collect(Collectors.joining());
    }
    CommandSpec spec = command.getCommandSpec();
    StringJoiner usage =
        new StringJoiner(" ").add(spec.qualifiedName().replaceFirst("^ashlar ", ""));
    for (ArgSpec argument : spec.positionalParameters()) {
      if (!argument.hidden()) {
        String label =
            argument.paramLabel().replace('|', '/') + (argument.isMultiValue() ? "..." : "");
        usage.add(argument.arity().min() == 0 ? "[" + label + "]" : label);
      }
    }
    Set<String> shared =
        common().stream().map(CommandReference::identity).collect(Collectors.toSet());
    return "| `%s` | %s | %s |\n"
        .formatted(
            usage,
            markdown(spec.usageMessage().description()[0]),
            names(spec.options().stream().filter(it -> !shared.contains(identity(it)))));
  }

  /** A command may give a common option's name another meaning. */
  private static String identity(OptionSpec option) {
    return option.longestName() + " " + option.paramLabel();
  }

  private static String names(Stream<OptionSpec> options) {
    return options
        .filter(it -> !it.hidden())
        .map(it -> "`" + it.longestName() + "`")
        .sorted()
        .collect(Collectors.joining(", "));
  }

  private static String markdown(String help) {
    return help.replace("%n", " ")
        .replace("%%", "%")
        .replaceAll("[*|]", "\\\\$0")
        .replaceAll("(?<!\\w)'([^']+)'(?!\\w)", "`$1`")
        .strip();
  }
}
