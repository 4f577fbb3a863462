package io.ashlar.cli.command;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.FileRead;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.RestorePoint;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The options of the commands that read files in backups and snapshots. */
public final class FileAccess {
  @Option(
      names = "--key-secret",
      paramLabel = "NAME",
      description =
          "Secret in Ashlar's namespace with the volume's wrapping key. Default: the cluster key or"
              + " key file.")
  private String keySecret;

  /** The timeout applies to each request. */
  public RemoteFiles open(Api api, RestorePoint point, Duration timeout) {
    return open(api, point.id(), point.kind().equals("snapshot"), timeout);
  }

  public RemoteFiles open(Api api, String id, boolean snapshot, Duration timeout) {
    return request -> {
      FileRead read = request.keySecret(keySecret).build();
      api.restartTimeout(timeout);
      return api.call(
          snapshot ? Operations.readSnapshotFiles(id, read) : Operations.readBackupFiles(id, read));
    };
  }
}
