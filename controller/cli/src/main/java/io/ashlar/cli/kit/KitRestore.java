package io.ashlar.cli.kit;

import static io.ashlar.model.Invariants.require;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.Call;
import io.ashlar.cli.client.generated.BackupTarget;
import io.ashlar.cli.client.generated.BackupTargetSpec;
import io.ashlar.cli.client.generated.BackupTargetState;
import io.ashlar.cli.client.generated.KeyCopy;
import io.ashlar.cli.client.generated.KeyCopyVerdict;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.text.KeyLines;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives a new cluster a kit's keys, credentials and targets. Replaces nothing, and can be repeated.
 */
public record KitRestore(RecoveryKit kit, Api api, Consumer<String> report) {
  /** Leaves a suffix within the 63 characters of a name. */
  private static final int STEM_CHARS_MAX = 55;

  /**
   * @param folder for the secret files of a cluster without Kubernetes
   */
  public void run(Optional<Path> folder) throws Failure, InterruptedException {
    Optional<String> keySecret = api.call(Operations.locateClusterKey()).secret();
    if (api.kubernetes().isEmpty()) {
      require(
          keySecret.isEmpty(),
          "the keys belong in Kubernetes Secrets, and this command has no kubeconfig to write them"
              + " with. Run it with the kubectl plugin of the release tarball; the script in"
              + " deploy/plugin runs it in a controller's pod");
      require(
          folder.isPresent(),
          "give --dir, a directory on the controller for the kit's keys and credentials");
      KitFiles files = new KitFiles(kit, folder.get().toAbsolutePath());
      files.write();
      files.contents().keySet().forEach(it -> report.accept("Wrote " + it));
      addTargets(files::spec);
      return;
    }
    require(folder.isEmpty(), "--dir applies only without Kubernetes");
    require(
        kit.kubernetes(),
        "this kit names files instead of Secrets: create the Secrets and targets from its text");
    KitSecrets secrets = new KitSecrets(api.kubernetes().get());
    if (!kit.clusterKey().isBlank()) {
      require(keySecret.isPresent(), "start the controllers with --cluster-key-secret");
      restoreClusterKey(secrets, keySecret.get());
    }
    for (Map.Entry<String, Map<String, String>> secret : kit.secrets().entrySet()) {
      secrets.merge(secret.getKey(), secret.getValue(), false);
      if (namesSecret(secret.getKey())) {
        new SecretGrants(api.kubernetes().get()).grant(secret.getKey());
      }
      report.accept("Secret %s is in place".formatted(secret.getKey()));
    }
    addTargets(it -> kit.targets().get(it).deepCopy());
  }

  private boolean namesSecret(String name) {
    return kit.targets().values().stream()
        .anyMatch(it ->
            name.equals(it.path("secret").asText()) || name.equals(it.path("keySecret").asText()));
  }

  /** The kit's key wraps new data again, so that the kit keeps opening the cluster's backups. */
  private void restoreClusterKey(KitSecrets secrets, String name)
      throws Failure, InterruptedException {
    Call<KeyCopyVerdict> prove =
        Operations.proveKeyCopy(
            KeyCopy.builder()
                .proofs(KeyLines.of(kit.clusterKey()).stream().map(KeyLines::proof).toList())
                .build());
    boolean ownKeyUnused = api.call(prove).missing().isEmpty();
    secrets.merge(name, Map.of(RecoveryKit.KEY_ENTRY, kit.clusterKey()), ownKeyUnused);
    api.send(prove);
    report.accept("Added the saved cluster key to Secret " + name);
    if (!ownKeyUnused) {
      report.accept(
          "This cluster keeps using its own key, which data depends on already. Write a new kit:"
              + " this one will not open its encrypted backups");
    }
  }

  /** Read-only, so that a missing mount does not become a new, empty repository. */
  private void addTargets(Function<String, ObjectNode> spec) throws Failure, InterruptedException {
    Map<String, JsonNode> present = new TreeMap<>();
    api.call(Operations.listBackupTargets())
        .items()
        .forEach(it -> present.put(it.name(), it.spec().json()));
    List<String> names = new ArrayList<>();
    for (String saved : kit.targets().keySet()) {
      ObjectNode wanted = spec.apply(saved).put("readOnly", true);
      String name = nameFor(saved, wanted, present);
      if (!name.equals(saved)) {
        report.accept(
            "Target %s points to %s here, so the kit's target is named %s"
                .formatted(saved, locationOf(present.get(saved)), name));
      }
      api.send(
          present.putIfAbsent(name, wanted) == null
              ? Operations.putBackupTarget(name, new BackupTargetSpec(wanted))
              : Operations.syncBackupTarget(name));
      names.add(name);
    }
    List<String> problems = new ArrayList<>();
    for (String name : names) {
      BackupTarget target = awaitListing(name);
      if (target.state().is(BackupTargetState.AVAILABLE)) {
        report.accept(
            "Target %s is available%s"
                .formatted(
                    name,
                    target.spec().readOnly().orElse(false)
                        ? ", and read-only until you set it again"
                        : ""));
      } else {
        problems.add("target %s is unavailable: %s".formatted(name, target.message()));
      }
    }
    if (!problems.isEmpty()) {
      throw new Failure(
          ExitCodes.FAILED,
          String.join("; ", problems),
          "The targets are set, and Ashlar keeps trying them. If a location or its credentials have"
              + " changed since the kit was written, correct them with 'ashlar backup target"
              + " set'.");
    }
  }

  /** The saved name, unless a target of that name is at another location. */
  private String nameFor(String saved, JsonNode wanted, Map<String, JsonNode> present) {
    String stem = saved.substring(0, Math.min(saved.length(), STEM_CHARS_MAX));
    String name = saved;
    for (int turn = 1; ; turn++) {
      boolean usable =
          present.containsKey(name)
              ? locationOf(present.get(name)).equals(locationOf(wanted))
              : name.equals(saved) || !kit.targets().containsKey(name);
      if (usable) {
        return name;
      }
      name = stem + "-kit" + (turn == 1 ? "" : turn);
    }
  }

  /** A view of a target's past lists other backups than the target does. */
  private static String locationOf(JsonNode spec) {
    return Stream.of("url", "endpoint", "asOf")
        .map(it -> spec.path(it).asText("").replaceFirst("/+$", ""))
        .filter(it -> !it.isEmpty())
        .collect(Collectors.joining(" at "));
  }

  private BackupTarget awaitListing(String name) throws Failure, InterruptedException {
    while (true) {
      BackupTarget target = api.call(Operations.getBackupTarget(name));
      if (!target.state().is(BackupTargetState.PENDING)) {
        return target;
      }
      api.awaitNextPoll("target " + name + " is still being listed");
    }
  }
}
