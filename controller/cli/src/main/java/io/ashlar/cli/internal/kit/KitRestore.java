package io.ashlar.cli.internal.kit;

import static io.ashlar.model.Invariants.require;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.internal.ExitCodes;
import io.ashlar.cli.internal.Failure;
import io.ashlar.cli.internal.client.Api;
import io.ashlar.cli.internal.client.generated.BackupTarget;
import io.ashlar.cli.internal.client.generated.BackupTargetSpec;
import io.ashlar.cli.internal.client.generated.BackupTargetState;
import io.ashlar.cli.internal.client.generated.Operations;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Gives a new cluster a kit's keys, credentials and targets. Replaces nothing, and can be repeated.
 */
public record KitRestore(RecoveryKit kit, Api api, Consumer<String> report) {
  /**
   * @param folder for the secret files of a cluster without Kubernetes
   */
  public void run(Optional<Path> folder) throws Failure, InterruptedException {
    Optional<String> keySecret = api.call(Operations.locateClusterKey()).secret();
    if (api.kubernetes().isEmpty()) {
      require(
          keySecret.isEmpty(),
          "the keys belong in Kubernetes Secrets: run this with 'kubectl ashlar'");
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
      secrets.merge(keySecret.get(), Map.of(RecoveryKit.KEY_ENTRY, kit.clusterKey()));
      report.accept("Added the saved cluster key to Secret " + keySecret.get());
    }
    for (Map.Entry<String, Map<String, String>> secret : kit.secrets().entrySet()) {
      secrets.merge(secret.getKey(), secret.getValue());
      report.accept("Secret %s is in place".formatted(secret.getKey()));
    }
    addTargets(it -> kit.targets().get(it).deepCopy());
  }

  /** Read-only, so that a missing mount does not become a new, empty repository. */
  private void addTargets(Function<String, ObjectNode> spec) throws Failure, InterruptedException {
    List<String> present =
        api.call(Operations.listBackupTargets()).items().stream().map(BackupTarget::name).toList();
    for (String name : kit.targets().keySet()) {
      api.send(
          present.contains(name)
              ? Operations.syncBackupTarget(name)
              : Operations.putBackupTarget(
                  name, new BackupTargetSpec(spec.apply(name).put("readOnly", true))));
    }
    List<String> problems = new ArrayList<>();
    for (String name : kit.targets().keySet()) {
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
          ExitCodes.FAILED, String.join("; ", problems), "Fix the cause and repeat the command.");
    }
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
