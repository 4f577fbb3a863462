package io.ashlar.cli.command.volume;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.Call;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.client.generated.VolumeState;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume detach}. */
@Command(
    name = "detach",
    mixinStandardHelpOptions = true,
    description =
        "Revokes a node's access to a volume. On Kubernetes, only with --force, to give up writes"
            + " that wait for space.")
final class VolumeDetach extends Verb {
  @Parameters(index = "0", paramLabel = "VOLUME", description = "Its name, id or NAMESPACE/CLAIM.")
  private String volume;

  @Option(
      names = "--force",
      description =
          "Fence the node if it has not unmounted the volume. Its unsynced writes are lost.")
  private boolean force;

  @Option(
      names = "--node",
      paramLabel = "NODE",
      description = "The node to detach. Required for a shared volume.")
  private String node;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    Volume found = api.call(Operations.getVolume(volume));
    require(
        node != null || SharedUse.nodes(found).isEmpty(),
        "volume %s is shared: give --node, one of %s",
        volume,
        SharedUse.nodes(found).orElse(List.of()));
    Optional<String> holder = Optional.ofNullable(node).or(found::node);
    if (holder.isPresent()) {
      api.send(Operations.detachVolume(found.id(), holder.get()).force(force));
    }
    Call<Volume> get = Operations.getVolume(found.id());
    Volume now = api.call(get);
    while (now.state().is(VolumeState.FENCING)) {
      api.awaitNextPoll(now.message());
      now = api.call(get);
    }
    print(
        now,
        "volume " + volume + " is detached" + (node == null ? "" : " from node " + node) + "\n");
  }
}
