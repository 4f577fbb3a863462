package io.ashlar.cli.command.syntax;

import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Builds the parser. Inspecting the options of all commands takes most of a start, so a command
 * that is not needed gets only its name and description, for help and completion. A group of
 * commands cannot have options of its own.
 */
public final class CommandTree {
  private CommandTree() {}

  /**
   * @param needed by a command's name or alias
   * @param configure is applied to each needed command
   */
  public static CommandLine of(
      Class<?> type, Predicate<String> needed, Consumer<CommandLine> configure) {
    Class<?>[] children = type.getAnnotation(Command.class).subcommands();
    CommandLine command =
        new CommandLine(children.length == 0 ? type : outline(type).mixinStandardHelpOptions(true));
    for (Class<?> child : children) {
      Command about = child.getAnnotation(Command.class);
      boolean complete = needed.test(about.name()) || Stream.of(about.aliases()).anyMatch(needed);
      command.addSubcommand(
          about.name(), complete ? of(child, needed, configure) : new CommandLine(outline(child)));
    }
    configure.accept(command);
    return command;
  }

  private static CommandSpec outline(Class<?> type) {
    CommandSpec spec = CommandSpec.wrapWithoutInspection(type);
    spec.updateCommandAttributes(type.getAnnotation(Command.class), CommandLine.defaultFactory());
    return spec;
  }

  /** Also for a command that was not needed. */
  static boolean isGroup(CommandLine command) {
    return command.getCommand().getClass().getAnnotation(Command.class).subcommands().length > 0;
  }
}
