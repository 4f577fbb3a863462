package io.ashlar.cli;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Renders the parser's model as docs/reference/commands.md. */
record CommandReference(CommandLine root) {
  String page() {
    return """
    # Commands

    The [CLI page](cli.md) covers installation, output formats and exit codes.

    <!-- Generated from the commands' help: run ManualCommandsTest with -Dashlar.updateDocs=true. -->

    ## Common options

    Every command that uses the controller takes these.
    """
        + table(common().stream().sorted(Comparator.comparing(OptionSpec::longestName)))
        + sections(root);
  }

  /** That command has no option of its own. */
  private List<OptionSpec> common() {
    return root.getSubcommands().get("whoami").getCommandSpec().options();
  }

  private String sections(CommandLine parent) {
    return parent.getSubcommands().values().stream()
        .distinct()
        .filter(it -> !it.getCommandSpec().usageMessage().hidden())
        .map(
            it ->
                (parent.equals(root) ? "\n## " : "\n### ")
                    + section(it.getCommandSpec())
                    + sections(it))
        .collect(Collectors.joining());
  }

  private String section(CommandSpec command) {
    StringJoiner text = new StringJoiner(" ", command.qualifiedName() + "\n\n", "\n");
    StringJoiner examples = new StringJoiner("\n", "\n```sh\n", "\n```\n").setEmptyValue("");
    for (String line : command.usageMessage().description()) {
      if (line.startsWith("Example: ")) {
        examples.add(line.substring("Example: ".length()));
      } else {
        text.add(markdown(line));
      }
    }
    Stream.of(command.aliases()).forEach(it -> text.add("It is also named `" + it + "`."));
    Set<String> shared = common().stream().map(CommandReference::row).collect(Collectors.toSet());
    return text
        + table(
            Stream.concat(
                command.positionalParameters().stream(),
                command.options().stream()
                    .filter(it -> !shared.contains(row(it)))
                    .sorted(Comparator.comparing(OptionSpec::longestName))))
        + examples;
  }

  private static String table(Stream<? extends ArgSpec> arguments) {
    String rows =
        arguments
            .filter(it -> !it.hidden())
            .map(CommandReference::row)
            .collect(Collectors.joining());
    return rows.isEmpty() ? "" : "\n| Argument | Meaning |\n|---|---|\n" + rows;
  }

  private static String row(ArgSpec argument) {
    String label = argument.paramLabel();
    String meaning = markdown(String.join(" ", argument.description()));
    if (label.contains("|")) {
      meaning += " One of " + label.replace("|", ", ") + ".";
      label = "VALUE";
    }
    if (argument instanceof OptionSpec option) {
      String names =
          String.join(", ", option.names()).replace("--", option.negatable() ? "--[no-]" : "--");
      return "| `%s` | %s%s |\n"
          .formatted(
              option.arity().max() > 0 ? names + " " + label : names,
              option.required() ? "Required. " : "",
              meaning);
    }
    label += argument.isMultiValue() ? "..." : "";
    return "| `%s` | %s |\n"
        .formatted(argument.arity().min() == 0 ? "[" + label + "]" : label, meaning);
  }

  private static String markdown(String help) {
    return help.replace("%n", " ")
        .replace("%%", "%")
        .replaceAll("[*|]", "\\\\$0")
        .replaceAll("(?<!\\w)'([^']+)'(?!\\w)", "`$1`")
        .strip();
  }
}
