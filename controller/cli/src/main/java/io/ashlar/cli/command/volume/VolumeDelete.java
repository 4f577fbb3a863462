package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.Call;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.command.Deletion;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.VolumeView;
import io.ashlar.model.ByteSizes;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume delete}. */
@Command(
    name = "delete",
    mixinStandardHelpOptions = true,
    description = {
      "Deletes a detached volume and its data, or moves it to the trash if that is on. Its"
          + " snapshots remain.",
      "If it belongs to a Kubernetes claim, delete the claim instead."
    })
final class VolumeDelete extends Deletion<Volume> {
  @Parameters(
      index = "0..*",
      arity = "1..*",
      paramLabel = "VOLUME",
      description = "Its name, id or NAMESPACE/CLAIM.")
  private List<String> volumes;

  @Override
  protected List<Volume> find(Api api) throws Failure, InterruptedException {
    List<Volume> found = new ArrayList<>();
    for (String name : volumes) {
      found.add(api.call(Operations.getVolume(name)));
    }
    return found;
  }

  @Override
  protected Call<?> delete(Volume found) {
    return Operations.deleteVolume(found.id());
  }

  @Override
  protected String outcome(Api api, Volume deleted) throws InterruptedException {
    try {
      api.send(Operations.getTrashed(deleted.id()));
      return "is in the trash: 'ashlar trash restore %s' brings it back".formatted(deleted.id());
    } catch (Failure notTrashed) {
      return super.outcome(api, deleted);
    }
  }

  @Override
  protected String describe(Volume found) {
    return "volume %s of %s (%s)"
        .formatted(VolumeView.displayName(found), ByteSizes.text(found.sizeBytes()), found.id());
  }
}
