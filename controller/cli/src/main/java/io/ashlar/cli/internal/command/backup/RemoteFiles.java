package io.ashlar.cli.internal.command.backup;

import io.ashlar.cli.internal.Failure;
import io.ashlar.cli.internal.client.generated.FileContent;
import io.ashlar.cli.internal.client.generated.FileInfo;
import io.ashlar.cli.internal.client.generated.FileRead;
import java.util.ArrayList;
import java.util.List;

/** The files of one backup or snapshot. Paths are percent-encoded. */
interface RemoteFiles {
  FileContent read(FileRead.Builder request) throws Failure, InterruptedException;

  /** A directory's entries, given the first response. */
  default List<FileInfo> entries(String path, FileContent first)
      throws Failure, InterruptedException {
    List<FileInfo> all = new ArrayList<>(first.entries());
    for (FileContent page = first; page.more(); all.addAll(page.entries())) {
      page = read(FileRead.builder().path(path).after(all.getLast().name()));
    }
    return all;
  }
}
