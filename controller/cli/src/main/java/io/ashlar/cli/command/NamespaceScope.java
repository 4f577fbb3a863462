package io.ashlar.cli.command;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Backup;
import io.ashlar.cli.client.generated.Claim;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Implements {@code -n} for every command that names a claim, a snapshot or a backup. It finds such
 * arguments by their label, so a new command needs no code for it.
 */
public final class NamespaceScope {
  private static final Set<String> CLAIM_LABELS = Set.of("VOLUME", "NAMESPACE/CLAIM");
  private static final Set<String> POINT_LABELS = Set.of("SNAPSHOT", "BACKUP");

  /** A volume's id, or the name of a PersistentVolume, as {@code -o name} prints it. */
  private static final Pattern GENERATED_NAME = Pattern.compile("(vol|pvc)-[-0-9a-f]{20,}");

  /** Marks a command whose VOLUME is the name of a new volume, which is no claim. */
  public interface CreatesVolume {}

  private final Api api;
  private final CommandSpec command;
  private final String namespace;

  private NamespaceScope(Api api, CommandSpec command, String namespace) {
    this.api = api;
    this.command = command;
    this.namespace = namespace;
  }

  /** Adds the option to a command that needs it and does not declare its own. */
  public static void addTo(CommandSpec command) {
    if (command.userObject() instanceof Verb
        && command.findOption("-n") == null
        && !(command.userObject() instanceof CreatesVolume)
        && command.args().stream().anyMatch(it -> isClaim(it) || isPoint(it))) {
      command.addOption(
          OptionSpec.builder("-n", "--namespace")
              .paramLabel("NAME")
              .type(String.class)
              .description("The claim's namespace, instead of NAMESPACE/CLAIM.")
              .build());
    }
  }

  /** The namespace that the user chose; empty for all. */
  static String of(CommandSpec command) {
    ParseResult parsed = command.commandLine().getParseResult();
    if (parsed.hasMatchedOption("--all-namespaces")) {
      return "";
    }
    return parsed.matchedOptionValue("--namespace", "");
  }

  /** Qualifies the command's claims, and refuses snapshots and backups of other namespaces. */
  static void apply(Api api, CommandSpec command) throws Failure, InterruptedException {
    String namespace = of(command);
    if (!namespace.isEmpty()) {
      new NamespaceScope(api, command, namespace).apply();
    }
  }

  private void apply() throws Failure, InterruptedException {
    // A command with its own -n selects by namespace, and may take patterns in --volume.
    boolean selects = command.findOption("-n").userObject() != null;
    List<ArgSpec> given =
        command.commandLine().getParseResult().matchedArgs().stream().distinct().toList();
    boolean applied = false;
    for (ArgSpec argument : given) {
      if (isClaim(argument) && (argument.isPositional() || !selects || isList())) {
        qualifyAll(argument);
        applied = true;
      }
    }
    if (applied || selects || command.userObject() instanceof ClaimSelection.User) {
      return;
    }
    List<ArgSpec> points = given.stream().filter(NamespaceScope::isPoint).toList();
    // Otherwise 'trash purge --all -n shop' would act on all namespaces.
    require(!points.isEmpty(), "-n does not narrow this command: name a claim with it");
    for (ArgSpec argument : points) {
      for (String name : argument.stringValues()) {
        requireInNamespace(argument, name);
      }
    }
  }

  private void qualifyAll(ArgSpec argument) throws Failure, InterruptedException {
    List<String> claims = new ArrayList<>();
    for (String name : argument.stringValues()) {
      claims.add(qualify(name));
    }
    argument.setValue(argument.isMultiValue() ? claims : claims.getFirst());
  }

  private String qualify(String name) throws Failure, InterruptedException {
    if (name.contains("/")) {
      require(name.startsWith(namespace + "/"), "%s is not in namespace %s", name, namespace);
      return name;
    }
    if ((isList() || GENERATED_NAME.matcher(name).matches()) && isVolumeInNamespace(name)) {
      return name;
    }
    return namespace + "/" + name;
  }

  private boolean isVolumeInNamespace(String name) throws Failure, InterruptedException {
    try {
      return namespaceOf(api.call(Operations.getVolume(name)).claim()).equals(namespace);
    } catch (Failure failed) {
      if (failed.exitCode() != ExitCodes.NOT_FOUND) {
        throw failed;
      }
      return false;
    }
  }

  private void requireInNamespace(ArgSpec argument, String name)
      throws Failure, InterruptedException {
    boolean snapshot =
        argument.paramLabel().equals("SNAPSHOT")
            || command.commandLine().getParseResult().hasMatchedOption("--snapshot");
    Stream<String> actual;
    if (snapshot) {
      actual = Points.snapshots(api, name).stream().map(it -> namespaceOf(it.claim()));
    } else if (name.startsWith(namespace + "/")) {
      actual = Stream.of(namespace); // the claim's newest backup
    } else {
      actual = Points.backups(api, name).stream().map(Backup::namespace);
    }
    if (!actual.allMatch(namespace::equals)) {
      throw new Failure(
          ExitCodes.NOT_FOUND,
          "%s '%s' is not of a claim in namespace %s"
              .formatted(snapshot ? "snapshot" : "backup", name, namespace));
    }
  }

  private boolean isList() {
    return command.userObject() instanceof ListVerb<?>;
  }

  private static String namespaceOf(Optional<Claim> claim) {
    return claim.map(Claim::namespace).orElse("");
  }

  private static boolean isClaim(ArgSpec argument) {
    return CLAIM_LABELS.contains(argument.paramLabel());
  }

  private static boolean isPoint(ArgSpec argument) {
    return POINT_LABELS.contains(argument.paramLabel());
  }
}
