package io.ashlar.cli.command.backup;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Backup;
import io.ashlar.cli.client.generated.FileContent;
import io.ashlar.cli.client.generated.FileInfo;
import io.ashlar.cli.client.generated.FileRead;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Snapshot;
import io.ashlar.cli.command.FileAccess;
import io.ashlar.cli.command.PodPaths;
import io.ashlar.cli.command.RemoteFiles;
import io.ashlar.cli.command.StandardStreams;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.FileView;
import io.ashlar.cli.view.ProgressLine;
import io.ashlar.text.RawPaths;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar backup ls} and {@code cp}. */
final class FileCommands {
  private FileCommands() {}

  /** By id or name, or the newest intact one of NAMESPACE/CLAIM. */
  static Backup findBackup(Api api, String reference) throws Failure, InterruptedException {
    if (!reference.contains("/")) {
      return api.call(Operations.getBackup(reference));
    }
    return api.all(Operations.listBackups().newestOf(reference), Backup::id).stream()
        .findFirst()
        .orElseThrow(() ->
            new Failure(
                ExitCodes.NOT_FOUND,
                "claim " + reference + " has no ready backup",
                "See 'backup list'."));
  }

  abstract static class FileVerb extends Verb {
    @Parameters(
        index = "0",
        paramLabel = "BACKUP",
        description = "Its name or id, or NAMESPACE/CLAIM for the claim's newest.")
    private String source;

    @Option(names = "--snapshot", description = "BACKUP is the name or id of a snapshot.")
    private boolean snapshot;

    @Mixin private FileAccess access;

    /** The backup or snapshot. */
    record Source(String id, RemoteFiles files, PodPaths paths) {}

    final Source open(Api api) throws Failure, InterruptedException {
      if (snapshot) {
        Snapshot found = api.call(Operations.getSnapshot(source));
        return open(api, found.id(), found.volumeName());
      }
      Backup found = findBackup(api, source);
      // The claim may have another volume by now.
      return open(api, found.id(), found.namespace() + "/" + found.claim());
    }

    private Source open(Api api, String id, String volume) {
      RemoteFiles files = access.open(api, id, snapshot, timeout());
      return new Source(id, files, new PodPaths(api, volume, List.of(files), notes()));
    }
  }

  @Command(
      name = "ls",
      mixinStandardHelpOptions = true,
      description = {
        "Lists files in a backup or snapshot, without restoring it.",
        "Example: ashlar backup ls monday /uploads"
      })
  static final class Ls extends FileVerb {
    @Parameters(index = "1", arity = "0..1", paramLabel = "PATH", description = PodPaths.HELP)
    private String path = "/";

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      Source source = open(api);
      List<FileInfo> files = source.paths().use(path, it -> list(source.files(), it));
      printList(files, new FileView());
    }

    private static List<FileInfo> list(RemoteFiles files, String path)
        throws Failure, InterruptedException {
      String encoded = RawPaths.encode(path);
      FileContent found = files.read(FileRead.builder().path(encoded));
      return found.file().type().equals("directory")
          ? files.entries(encoded, found)
          : List.of(found.file());
    }
  }

  @Command(
      name = "cp",
      mixinStandardHelpOptions = true,
      description = {
        "Copies a file or directory out of a backup or snapshot. Overwrites nothing.",
        "Repeat the command to resume an interrupted copy.",
        "Example: ashlar backup cp monday /uploads/report.pdf ."
      })
  static final class Cp extends FileVerb {
    @Parameters(index = "1", paramLabel = "PATH", description = PodPaths.HELP)
    private String path;

    @Parameters(
        index = "2",
        paramLabel = "DESTINATION",
        description = "A new path, a directory to copy into, or - for standard output.")
    private Path destination;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      Source source = open(api);
      var _ = source.paths().use(path, it -> copy(source, it));
    }

    private Path copy(Source source, String path) throws Failure, InterruptedException {
      try (ProgressLine progress = new ProgressLine(notes())) {
        FileDownload download = new FileDownload(source.files(), progress, notes());
        if (StandardStreams.isNamedBy(destination)) {
          download.toStream(RawPaths.encode(path), new FileOutputStream(FileDescriptor.out));
        } else {
          download.to(source.id(), RawPaths.encode(path), destination);
        }
        return destination;
      } catch (FileAlreadyExistsException exists) {
        throw new Failure(
            ExitCodes.FAILED, exists.getFile() + " exists", "Name another destination.");
      } catch (IOException failed) {
        throw new Failure(
            ExitCodes.FAILED,
            "cannot write " + destination + ": " + failed,
            "Check the directory and its free space, and repeat the command to resume.");
      }
    }
  }
}
