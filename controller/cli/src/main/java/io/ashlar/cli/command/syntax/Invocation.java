package io.ashlar.cli.command.syntax;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The command that a user's words name, in Ashlar's word order or in kubectl's. A synonym applies
 * only where no command has that name, so it never changes the meaning of a valid command line.
 *
 * @param command the innermost command that was recognized
 * @param arguments its options and operands
 */
public record Invocation(CommandLine command, List<String> arguments) {
  private static final Pattern LEADING_OPTION =
      Pattern.compile(
          "--(context|kubeconfig|as|ashlar-namespace|server|token-file|ca-file"
              + "|output|namespace|selector|timeout)(?<long>=.*)?|-[onl](?<short>.+)?");
  private static final Set<String> LEADING_FLAGS = Set.of("-A", "--all-namespaces");
  private static final Map<String, String> SYNONYMS =
      Map.of("ls", "list", "describe", "get", "show", "get", "rm", "delete", "event", "events");

  /** The verbs that may precede their noun. */
  static final Set<String> LEADING_VERBS =
      Set.of("get", "describe", "list", "create", "delete", "set");

  public static Invocation of(CommandLine root, List<String> words) {
    Deque<String> rest = new ArrayDeque<>(words);
    List<String> options = new ArrayList<>();
    takeOptions(rest, options);
    String verb = !rest.isEmpty() && LEADING_VERBS.contains(rest.peek()) ? rest.pop() : "";
    CommandLine command = verb.isEmpty() ? root : noun(root, verb, rest, options);
    while (!command.getSubcommands().isEmpty()) {
      takeOptions(rest, options);
      Optional<CommandLine> next = rest.isEmpty() ? Optional.empty() : child(command, rest.peek());
      if (next.isEmpty()) {
        rest.addAll(options);
        return new Invocation(command, List.copyOf(rest));
      }
      rest.pop();
      command = next.get();
    }
    if (command.getCommandSpec().findOption("--as-user") != null) {
      // After such a command, --as names the new claim.
      options.replaceAll(it -> it.replaceFirst("^--as(?==|$)", "--as-user"));
    }
    options.addAll(rest);
    Invocation found = new Invocation(command, options);
    return verb.equals("get") ? found.orListIfUnnamed() : found;
  }

  /** Accepts the names of all commands that the words could select. */
  public static Predicate<String> mayName(List<String> words) {
    if (words.stream().anyMatch(it -> it.startsWith("@"))) {
      return _ -> true; // the parser reads more words from such a file
    }
    Set<String> names = new HashSet<>(words);
    for (String word : words) {
      String kind = word.replaceFirst("/.*", "");
      names.add(kind);
      names.add(SYNONYMS.getOrDefault(kind, kind.replaceFirst("s$", "")));
    }
    return name ->
        names.contains(name)
            || (name.equals("list") && names.contains("get"))
            || (name.equals("backup") && names.contains("target"));
  }

  /** Consumes the noun that follows a verb, and puts the verb next in line. */
  private static CommandLine noun(
      CommandLine root, String verb, Deque<String> rest, List<String> options) {
    takeOptions(rest, options);
    splitKinds(root, verb, rest);
    Optional<CommandLine> noun = rest.isEmpty() ? Optional.empty() : child(root, rest.peek());
    if (verb.matches("get|list")
        && noun.filter(it -> it.getCommandName().matches("events|status")).isPresent()) {
      return root;
    }
    CommandLine group = noun.filter(it -> !it.getSubcommands().isEmpty()).orElse(root);
    if (!group.equals(root)) {
      rest.pop();
    }
    boolean onlyListed =
        group.getSubcommands().containsKey("list") && child(group, "get").isEmpty();
    rest.push(verb.equals("get") && onlyListed ? "list" : verb);
    return group;
  }

  /** Turns {@code KIND/A KIND/B} into {@code KIND A B}, unless the kinds differ. */
  private static void splitKinds(CommandLine root, String verb, Deque<String> rest) {
    Optional<CommandLine> kind = rest.isEmpty() ? Optional.empty() : kindOf(root, rest.peek());
    if (kind.isEmpty()) {
      return;
    }
    Optional<CommandLine> command = child(kind.get(), verb);
    if (command.isEmpty()) {
      return;
    }
    Invocation typed = new Invocation(command.get(), List.copyOf(rest));
    List<String> words = new ArrayList<>(List.of(rest.peek().replaceFirst("/.*", "")));
    boolean isValue = false;
    for (String word : rest) {
      Optional<CommandLine> named = isValue ? Optional.empty() : kindOf(root, word);
      if (named.isPresent() && !named.equals(kind)) {
        return;
      }
      words.add(named.isPresent() ? word.substring(word.indexOf('/') + 1) : word);
      isValue = !isValue && typed.optionWithValue(word).isPresent();
    }
    rest.clear();
    rest.addAll(words);
  }

  private static Optional<CommandLine> kindOf(CommandLine root, String word) {
    int slash = word.indexOf('/');
    if (slash < 0 || slash == word.length() - 1) {
      return Optional.empty();
    }
    return child(root, word.substring(0, slash)).filter(CommandTree::isGroup);
  }

  private Invocation orListIfUnnamed() {
    return child(command.getParent(), "list")
        .map(it -> new Invocation(it, arguments))
        .filter(it -> it.operands().isEmpty())
        .orElse(this);
  }

  private static void takeOptions(Deque<String> rest, List<String> options) {
    while (!rest.isEmpty()) {
      Matcher option = LEADING_OPTION.matcher(rest.peek());
      boolean hasValue = option.matches();
      if (!hasValue && !LEADING_FLAGS.contains(rest.peek())) {
        return;
      }
      options.add(rest.pop());
      if (hasValue
          && option.group("long") == null
          && option.group("short") == null
          && !rest.isEmpty()) {
        options.add(rest.pop());
      }
    }
  }

  private static Optional<CommandLine> child(CommandLine parent, String word) {
    Map<String, CommandLine> children = parent.getSubcommands();
    if (parent.getParent() == null && word.matches("targets?")) {
      return child(parent, "backup").flatMap(it -> child(it, word));
    }
    return Optional.ofNullable(children.get(word))
        .or(() -> Optional.ofNullable(SYNONYMS.get(word)).map(children::get))
        .or(() ->
            Optional.ofNullable(children.get(word.replaceFirst("s$", "")))
                .filter(it -> !it.getSubcommands().isEmpty()));
  }

  /** The arguments that are neither options nor their values. */
  List<String> operands() {
    List<String> operands = new ArrayList<>();
    boolean isValue = false;
    for (String word : arguments) {
      if (!isValue && !word.startsWith("-")) {
        operands.add(word);
      }
      isValue = !isValue && optionWithValue(word).isPresent();
    }
    return operands;
  }

  Optional<OptionSpec> optionWithValue(String name) {
    return Optional.ofNullable(command.getCommandSpec().optionsMap().get(name))
        .filter(it -> it.arity().min() > 0);
  }

  /** Such as "volume list"; empty for the program itself. */
  static String path(CommandLine command) {
    return command.getParent() == null
        ? ""
        : (path(command.getParent()) + " " + command.getCommandName()).strip();
  }

  /** The words in the form that the parser takes. */
  public String[] words() {
    return Stream.concat(
            Stream.of(path(command).split(" ")).filter(it -> !it.isEmpty()), arguments.stream())
        .toArray(String[]::new);
  }
}
