package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.Restore;
import java.util.List;

/** Restores, standby volumes and imports as text. */
public final class RestoreView extends FieldsView<Restore> {
  private final boolean namesClaims;

  /**
   * @param namesClaims whether a row has the volume's claim in place of its name
   */
  public RestoreView(boolean namesClaims) {
    this.namesClaims = namesClaims;
  }

  @Override
  public List<String> columns() {
    return List.of("VOLUME", "STATE", "DATA-AS-OF", "APPLYING", "MESSAGE");
  }

  @Override
  List<String> cells(Restore restore) {
    return List.of(
        namesClaims ? Claims.nameOr(restore.claim(), restore.volumeName()) : restore.volumeName(),
        JobProgress.of(restore).annotate(restore.state()),
        restore.appliedAt().orElse(""),
        restore.applying(),
        restore.message());
  }
}
