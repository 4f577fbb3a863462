package io.ashlar.cli.command;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.Terminal;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Option;

/** The volumes that a command copies: those that it names, or the claims of a namespace. */
public final class ClaimSelection {
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss").withZone(ZoneOffset.UTC);

  /** Marks a command for which {@code -n} alone selects claims. */
  public interface User {}

  @Option(
      names = "--volume",
      paramLabel = "VOLUME",
      description =
          "A name, id or NAMESPACE/CLAIM; repeat it for a group. Default: all claims of the"
              + " namespace.")
  private List<String> named = new ArrayList<>();

  @Option(
      names = {"-l", "--selector"},
      paramLabel = "LABELS",
      description = "Only the namespace's claims with these labels.")
  private String selector = "";

  /** References that the API takes for a volume. */
  public List<String> volumes(Api api, Verb command) throws Failure, InterruptedException {
    if (!named.isEmpty()) {
      if (!selector.isEmpty()) {
        throw new Failure(
            ExitCodes.INVALID_USAGE, "--selector does not narrow --volume", "Give one of them.");
      }
      List<String> volumes = new ArrayList<>();
      for (String name : named) {
        volumes.add(inContext(api, command, name));
      }
      return List.copyOf(volumes);
    }
    String namespace =
        command
            .namespace()
            .orElseThrow(() ->
                new Failure(
                    ExitCodes.INVALID_USAGE,
                    "no volume is named",
                    "Add -n NAMESPACE or --volume."));
    List<String> claims =
        api
            .all(Operations.listVolumes().namespace(namespace).selector(selector), Volume::id)
            .stream()
            .map(Volume::id)
            .toList();
    if (claims.isEmpty()) {
      throw new Failure(
          ExitCodes.NOT_FOUND,
          Terminal.printable("no claim with an Ashlar volume matches in namespace " + namespace),
          "Choose the namespace with -n, or see 'ashlar volume list'.");
    }
    return claims;
  }

  /** A name that no volume has is a claim in the kubeconfig's namespace. */
  private static String inContext(Api api, Verb command, String name)
      throws Failure, InterruptedException {
    if (name.contains("/") || !command.usesKubernetes()) {
      return name;
    }
    try {
      return api.call(Operations.getVolume(name)).id();
    } catch (Failure failed) {
      if (failed.exitCode() != ExitCodes.NOT_FOUND) {
        throw failed;
      }
      return command.namespace().orElseThrow() + "/" + name;
    }
  }

  /** For a snapshot or backup that the user has not named. Names are unique across namespaces. */
  public static String newName() {
    return "manual-%s-%04x"
        .formatted(STAMP.format(Instant.now()), ThreadLocalRandom.current().nextInt(1 << 16));
  }
}
