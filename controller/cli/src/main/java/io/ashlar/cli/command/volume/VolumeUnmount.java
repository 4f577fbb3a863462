package io.ashlar.cli.command.volume;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume unmount}. */
@Command(
    name = "unmount",
    mixinStandardHelpOptions = true,
    description = "Unmounts a volume from this machine and detaches it.")
final class VolumeUnmount extends Verb {
  @Mixin private LocalNode node;

  @Parameters(index = "0", paramLabel = "VOLUME", description = "Its name, id or NAMESPACE/CLAIM.")
  private String volume;

  @Option(
      names = "--local",
      description =
          "Do not use the API: VOLUME is an id, and stays attached until 'volume detach'.")
  private boolean local;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {

    if (local) {
      var _ = node.run(timeout(), "unmount", volume);
      out().println("volume " + volume + " is unmounted");
      return;
    }
    Volume found = api.call(Operations.getVolume(volume));
    require(found.claim().isEmpty(), "volume %s belongs to a claim; stop its pod instead", volume);
    String here = node.run(timeout(), "unmount", found.id());
    // Nothing here uses it now, but after a reboot the record still names the old coordinator.
    api.send(Operations.detachVolume(found.id(), here).unmounted(true));
    String holder = SharedUse.nodes(found).isPresent() ? here : found.node().orElse(here);
    out()
        .println(
            holder.equals(here)
                ? "volume " + volume + " is unmounted and detached"
                : "volume %s is not mounted here, and stays attached to node %s"
                    .formatted(volume, holder));
  }
}
