package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.BoundVolume;
import io.ashlar.cli.client.generated.TrashedVolume;
import io.ashlar.model.ByteSizes;
import java.util.List;

/** The volumes in the trash as text. */
public final class TrashView implements View<TrashedVolume> {
  @Override
  public List<String> columns() {
    return List.of("VOLUME", "SIZE", "STORED", "SNAPSHOTS", "DELETED", "EXPIRES", "ID");
  }

  @Override
  public List<String> row(TrashedVolume volume) {
    return List.of(
        displayName(volume),
        ByteSizes.text(volume.sizeBytes()),
        volume.storedBytes().map(ByteSizes::text).orElse("-"),
        Long.toString(volume.snapshots()),
        volume.deleted(),
        volume.expires().orElse("held"),
        volume.id());
  }

  /** Its former claim, or else its own name. */
  public static String displayName(TrashedVolume volume) {
    return Claims.nameOr(volume.claim(), volume.name());
  }

  /**
   * The result of a restore or a copy.
   *
   * @param outcome such as "is restored"
   */
  public static String text(BoundVolume volume, String outcome) {
    return Terminal.printable(
            volume.claim().map(it -> "Claim " + Claims.name(it)).orElse("Volume " + volume.name())
                + " "
                + outcome
                + "."
                + volume.keySecret().map(it -> " Its pods need the Secret " + it + ".").orElse(""))
        + "\n";
  }
}
