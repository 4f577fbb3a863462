package io.ashlar.cli.command.volume;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Scheduling;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.client.generated.VolumeChange;
import io.ashlar.cli.client.generated.VolumeState;
import io.ashlar.cli.command.Confirmation;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.command.VolumeParameters;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.Terminal;
import io.ashlar.cli.view.VolumeView;
import io.ashlar.model.VolumeParameter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume replicate}. */
@Command(
    name = "replicate",
    mixinStandardHelpOptions = true,
    description = {
      "Raises the replicas of many volumes, as after adding a node. Lowers none.",
      "Example: ashlar volume replicate --all --wait",
      "Example: ashlar volume replicate --all --replicas auto"
    })
final class VolumeReplicate extends Verb {
  private static final int REPLICAS_MAX = 5;

  @Parameters(paramLabel = "VOLUME", description = "Names, ids or NAMESPACE/CLAIM.")
  private List<String> names = new ArrayList<>();

  @Option(names = "--all", description = "Every volume.")
  private boolean all;

  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description = "The namespace of the named claims. Without names: all of its claims.")
  private String namespace = "";

  @Option(
      names = "--replicas",
      paramLabel = "COUNT",
      description =
          "Copies besides the first. auto gives each volume with two copies a third, where a new"
              + " volume would get one. Default: ${DEFAULT-VALUE}.")
  private String wanted = "1";

  @Option(names = "--wait", description = "Show progress until all replicas are in sync.")
  private boolean wait;

  @Option(
      names = "--yes",
      description = "Do not ask before pausing the writes of volumes that need all their replicas.")
  private boolean yes;

  /** By id, as last seen. A volume that fails is dropped. */
  private final Map<String, Volume> volumes = new LinkedHashMap<>();

  private final List<Failure> failures = new ArrayList<>();

  @FunctionalInterface
  private interface Change {
    Volume apply(Volume volume) throws Failure, InterruptedException;
  }

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    require(
        names.isEmpty() ? all || !namespace.isEmpty() : !all,
        "give either VOLUME, or --all or --namespace");
    boolean auto = wanted.equals(VolumeParameter.AUTO);
    require(
        auto || wanted.matches("[1-" + REPLICAS_MAX + "]"),
        "--replicas %s: want 1 to %s, or auto",
        wanted,
        REPLICAS_MAX);
    select(api);
    int selected = volumes.size();
    if (auto) {
      // A single replica is a choice, as for an application that replicates itself.
      forEach(api, it -> it.replicas() == 1 ? set(api, it, wanted) : it);
    } else {
      raiseTo(api, Integer.parseInt(wanted));
    }
    if (wait) {
      forEach(api, it -> awaitSync(api, it));
    }
    printList(List.copyOf(volumes.values()), VolumeCommands.VIEW);
    if (!failures.isEmpty()) {
      throw new Failure(
          failures.getFirst().exitCode(),
          "%d of %d volumes do not have their replicas yet".formatted(failures.size(), selected));
    }
  }

  private void raiseTo(Api api, int replicas) throws Failure, InterruptedException {
    if (volumes.values().stream().anyMatch(it -> it.replicas() < replicas)) {
      requireNodes(api, replicas);
      confirmPauses(replicas);
    }
    // One at a time: with failure mode soft, writes would wait for two replicas that are both new.
    for (int count = 1; count <= replicas; count++) {
      int next = count;
      forEach(api, it -> it.replicas() < next ? raise(api, it, next) : it);
    }
  }

  private void select(Api api) throws Failure, InterruptedException {
    for (String name : names) {
      Volume volume = api.call(Operations.getVolume(name));
      volumes.put(volume.id(), volume);
    }
    if (names.isEmpty()) {
      api.all(Operations.listVolumes().namespace(namespace), Volume::name).stream()
          .filter(it -> !it.state().is(VolumeState.DELETING, VolumeState.DELETED))
          .forEach(it -> volumes.put(it.id(), it));
    }
  }

  private void requireNodes(Api api, int replicas) throws Failure, InterruptedException {
    long nodes =
        api.call(Operations.listNodes()).items().stream()
            .filter(it ->
                it.reachable()
                    && it.scheduling().is(Scheduling.ACTIVE)
                    && !it.computeOnly().orElse(false))
            .count();
    if (nodes <= replicas) {
      throw new Failure(
          ExitCodes.FAILED,
          "nothing was changed: replicas=%d needs %d storage nodes in service, and the cluster has %d"
              .formatted(replicas, replicas + 1, nodes),
          "Add or uncordon a node, and wait until 'ashlar node list' shows it as reachable.");
    }
  }

  private void confirmPauses(int replicas) throws Failure {
    String pausing =
        volumes.values().stream()
            .filter(it -> it.replicas() < replicas && it.node().isPresent() && needsAllReplicas(it))
            .map(it -> Terminal.printable(VolumeView.displayName(it)))
            .collect(Collectors.joining(", "));
    if (!pausing.isEmpty() && !yes) {
      notes()
          .println(
              "These volumes in use need all their replicas, so their writes wait until the new"
                  + " ones are in sync: "
                  + pausing);
      Confirmation.ask("Continue?", "nothing was changed");
    }
  }

  private static boolean needsAllReplicas(Volume volume) {
    return volume.failureMode().equals("hard")
        || volume.settings().orElse(Map.of()).entrySet().stream()
            .anyMatch(it -> it.getKey().endsWith("failure-tolerance") && it.getValue().equals("0"));
  }

  private Volume raise(Api api, Volume volume, int count) throws Failure, InterruptedException {
    if (count > 1) {
      var _ = awaitSync(api, volume);
    }
    return set(api, volume, Integer.toString(count));
  }

  private static Volume set(Api api, Volume volume, String replicas)
      throws Failure, InterruptedException {
    return api.call(
        Operations.changeVolume(
            volume.id(),
            VolumeChange.builder()
                .parameters(VolumeParameters.qualified(Map.of("replicas", replicas)))
                .build()));
  }

  private Volume awaitSync(Api api, Volume volume) throws Failure, InterruptedException {
    return new SyncWait(api, notes()).until(volume);
  }

  /** One volume's failure does not keep the others from their replicas. */
  private void forEach(Api api, Change change) throws Failure, InterruptedException {
    for (Volume volume : List.copyOf(volumes.values())) {
      try {
        api.restartTimeout(timeout());
        volumes.put(volume.id(), change.apply(volume));
      } catch (Failure failed) {
        if (failed.exitCode() == ExitCodes.NO_CONTROLLER) {
          throw failed;
        }
        volumes.remove(volume.id());
        if (failed.exitCode() != ExitCodes.NOT_FOUND) { // not deleted meanwhile
          failures.add(failed);
          notes()
              .println(
                  Terminal.printable(
                      "volume " + VolumeView.displayName(volume) + ": " + failed.getMessage()));
        }
      }
    }
  }
}
