package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.FileInfo;
import io.ashlar.model.ByteSizes;
import io.ashlar.text.RawPaths;
import java.util.List;

/** The files of a backup or snapshot as text. */
public final class FileView extends FieldsView<FileInfo> {
  @Override
  public List<String> columns() {
    return List.of("MODE", "OWNER", "SIZE", "MODIFIED", "NAME");
  }

  @Override
  List<String> cells(FileInfo file) {
    String suffix =
        switch (file.type()) {
          case "directory" -> "/";
          case "link" -> " -> " + file.linkTarget();
          default -> "";
        };
    return List.of(
        "%04o".formatted(file.mode()),
        file.uid() + ":" + file.gid(),
        file.type().equals("file") ? ByteSizes.text(file.sizeBytes()) : "",
        file.modifiedAt(),
        Terminal.printable(RawPaths.decode(file.name() + suffix)));
  }
}
