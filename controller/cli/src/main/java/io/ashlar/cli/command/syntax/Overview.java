package io.ashlar.cli.command.syntax;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import picocli.CommandLine.Help;

/** The list of commands in the top-level help: the everyday ones, then all by who needs them. */
public final class Overview {
  /** Each with what it does. */
  static final List<List<String>> EVERYDAY =
      List.of(
          List.of("status", "Is the data safe, and what needs doing?"),
          List.of("usage", "What takes the space, and when is it full?"),
          List.of("top", "Which volumes are busy?"),
          List.of("events", "What has happened?"),
          List.of("ui", "Open the web UI."),
          List.of("volume list", "List the claims and their health."),
          List.of("volume diagnose", "Why is a claim slow?"),
          List.of("volume history", "To which times can a claim return?"),
          List.of("restore", "Get a namespace or a claim back."),
          List.of("snapshot create", "Take a snapshot of a namespace."),
          List.of("snapshot list", "List the snapshots."),
          List.of("backup create", "Back a namespace up now."),
          List.of("backup list", "List the backups."),
          List.of("backup cp", "Copy a file out of a backup or snapshot."),
          List.of("backup target set", "Add a bucket for backups."),
          List.of("schedule set", "Take snapshots or backups regularly."),
          List.of("trash list", "List the deleted claims."),
          List.of("node list", "List the nodes and their space."),
          List.of("node drain", "Move all replicas off a node."),
          List.of("disk add", "Add a disk to a node."));

  private static final List<String> FOR_APPLICATIONS =
      List.of(
          "volume",
          "snapshot",
          "restore",
          "trash",
          "backup",
          "branch",
          "migrate",
          "operation",
          "top",
          "events",
          "usage");
  private static final List<String> FOR_EVERYONE =
      List.of("status", "ui", "whoami", "completion", "version", "help");

  private Overview() {}

  public static String render(Help help) {
    Map<String, String> everyday = new LinkedHashMap<>();
    EVERYDAY.forEach(it -> everyday.put(it.getFirst(), it.getLast()));
    return help.createTextTable(everyday)
        + section(help, "For those who run applications", FOR_APPLICATIONS::contains)
        + section(
            help,
            "For administrators",
            it -> !FOR_APPLICATIONS.contains(it) && !FOR_EVERYONE.contains(it))
        + section(help, "For everyone", FOR_EVERYONE::contains);
  }

  private static String section(Help help, String title, Predicate<String> names) {
    Map<String, Help> commands = new LinkedHashMap<>(help.subcommands());
    commands.values().removeIf(it -> !names.test(it.commandSpec().name()));
    return "%n%s:%n%s".formatted(title, help.commandList(commands));
  }
}
