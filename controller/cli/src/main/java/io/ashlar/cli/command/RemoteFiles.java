package io.ashlar.cli.command;

import io.ashlar.cli.client.generated.FileContent;
import io.ashlar.cli.client.generated.FileInfo;
import io.ashlar.cli.client.generated.FileRead;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The files of one backup or snapshot. Paths are percent-encoded. */
public interface RemoteFiles {
  FileContent read(FileRead.Builder request) throws Failure, InterruptedException;

  /** Empty if the path does not exist. */
  default Optional<FileInfo> find(String path) throws Failure, InterruptedException {
    try {
      return Optional.of(read(FileRead.builder().path(path)).file());
    } catch (Failure failed) {
      if (failed.exitCode() != ExitCodes.NOT_FOUND) {
        throw failed;
      }
      // An expired snapshot has the same status, and must not look like a deleted file.
      var _ = read(FileRead.builder().path("/"));
      return Optional.empty();
    }
  }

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
