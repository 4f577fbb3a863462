package io.ashlar.cli.command.volume;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.Call;
import io.ashlar.cli.client.generated.NewAttachment;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume mount}. */
@Command(
    name = "mount",
    mixinStandardHelpOptions = true,
    description = {
      "Attaches a volume to this machine and mounts it.",
      "The first mount formats it. A raw volume appears as a block device at PATH.",
      "Example: ashlar volume mount data /mnt/data"
    })
final class VolumeMount extends Verb {
  @Mixin private LocalNode node;

  @Parameters(index = "0", paramLabel = "VOLUME", description = "Its name, id or NAMESPACE/CLAIM.")
  private String volume;

  @Parameters(
      index = "1",
      paramLabel = "PATH",
      description = "The mount point; created if missing.")
  private Path path;

  @Option(names = "--read-only", description = "Do not allow writes.")
  private boolean readOnly;

  @Option(
      names = "--options",
      paramLabel = "LIST",
      description = "Mount options, such as noatime,nodev.")
  private String options = "";

  @Option(
      names = "--local",
      description =
          "Do not use the API: VOLUME is an id, and 'volume attach' was run for this node.")
  private boolean local;

  @Option(
      names = "--file-system",
      paramLabel = "ext4|xfs|none",
      description = "Required with --local.")
  private String fileSystem;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {

    require(local == (fileSystem != null), "--local and --file-system must be given together");
    require(!(local && readOnly), "with --local, give --read-only to 'volume attach' instead");
    if (local) {
      mount(volume, fileSystem);
    } else {
      attachAndMount(api, api.call(Operations.getVolume(volume)));
    }
    out().println("volume " + volume + " is mounted at " + path);
  }

  private void attachAndMount(Api api, Volume found) throws Failure, InterruptedException {
    String here = node.run(timeout(), "node-id");
    boolean attachedBefore =
        SharedUse.nodes(found).map(it -> it.contains(here)).orElse(found.node().isPresent());
    api.send(
        Operations.attachVolume(
            found.id(), here, NewAttachment.builder().readOnly(readOnly).build()));
    try {
      mount(found.id(), found.fileSystem().text());
    } catch (Failure failed) {
      if (!attachedBefore && failed.exitCode() != ExitCodes.TIMEOUT) {
        undo(
            api,
            Operations.detachVolume(found.id(), here).force(SharedUse.nodes(found).isPresent()));
      }
      throw failed;
    }
  }

  private void undo(Api api, Call<?> detach) throws InterruptedException {
    try {
      api.send(detach);
    } catch (Failure failed) {
      notes().println("The volume is still attached; 'ashlar volume unmount' releases it.");
    }
  }

  private void mount(String id, String type) throws Failure, InterruptedException {
    var _ = node.run(timeout(), "mount", "--", id, type, path.toAbsolutePath().toString(), options);
  }
}
