package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.NewAttachment;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume attach}. */
@Command(
    name = "attach",
    mixinStandardHelpOptions = true,
    description = {
      "Grants a node exclusive access to a volume, outside Kubernetes.",
      "Needed only if the node has no API access; otherwise 'volume mount' does this too."
    })
final class VolumeAttach extends Verb {
  @Parameters(index = "0", paramLabel = "VOLUME", description = "Its name, id or NAMESPACE/CLAIM.")
  private String volume;

  @Parameters(index = "1", paramLabel = "NODE", description = "The node that will mount it.")
  private String node;

  @Option(names = "--read-only", description = "Do not allow writes.")
  private boolean readOnly;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    Volume found = api.call(Operations.getVolume(volume));
    String id = found.id();
    api.send(Operations.attachVolume(id, node, NewAttachment.builder().readOnly(readOnly).build()));
    print(
        api.call(Operations.getVolume(id)),
        "volume %s is attached. On %s, run:\n  ashlar volume mount --local --file-system %s %s PATH\n"
            .formatted(volume, node, found.fileSystem(), id));
  }
}
