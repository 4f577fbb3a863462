package io.ashlar.cli.view;

import io.ashlar.cli.client.binding.ApiObject;
import io.ashlar.cli.client.generated.BackupTarget;
import java.util.List;

/** Backup targets as text. */
public final class TargetView extends FieldsView<BackupTarget> {
  @Override
  public List<String> columns() {
    return List.of("NAME", "URL", "READ-ONLY", "STATE", "MESSAGE");
  }

  @Override
  List<String> cells(BackupTarget target) {
    return List.of(
        target.name(),
        target.spec().url(),
        flag(target.spec().readOnly().orElse(false)),
        target.state().text(),
        target.message());
  }

  @Override
  List<ApiObject> parts(BackupTarget target) {
    return List.of(target, target.spec());
  }
}
