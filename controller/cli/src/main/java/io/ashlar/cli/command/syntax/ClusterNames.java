package io.ashlar.cli.command.syntax;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.ApiObject;
import io.ashlar.cli.client.binding.Call;
import io.ashlar.cli.client.binding.ItemList;
import io.ashlar.cli.client.generated.Backup;
import io.ashlar.cli.client.generated.BackupTarget;
import io.ashlar.cli.client.generated.Claim;
import io.ashlar.cli.client.generated.Disk;
import io.ashlar.cli.client.generated.Mirror;
import io.ashlar.cli.client.generated.Node;
import io.ashlar.cli.client.generated.Operation;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Schedule;
import io.ashlar.cli.client.generated.Snapshot;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.command.ConnectionOptions;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.TrashView;
import io.ashlar.cli.view.VolumeView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Fetches the names of a cluster's objects for completion, which must neither hang nor fail. */
final class ClusterNames {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private interface Source {
    Stream<String> names(Api api) throws Failure, InterruptedException;
  }

  private static final Map<String, Source> SOURCES =
      Map.ofEntries(
          Map.entry("volume", api -> volumes(api).map(VolumeView::displayName)),
          Map.entry(
              "namespace",
              api -> volumes(api).flatMap(it -> it.claim().stream()).map(Claim::namespace)),
          Map.entry(
              "snapshot",
              api ->
                  api.all(Operations.listSnapshots(), Snapshot::id).stream().map(Snapshot::name)),
          Map.entry(
              "backup",
              api -> api.all(Operations.listBackups(), Backup::id).stream().map(Backup::name)),
          Map.entry("trash", api -> items(api, Operations.listTrash()).map(TrashView::displayName)),
          Map.entry("node", api -> items(api, Operations.listNodes()).map(Node::name)),
          Map.entry("disk", api -> items(api, Operations.listDisks()).map(Disk::id)),
          Map.entry("schedule", api -> items(api, Operations.listSchedules()).map(Schedule::name)),
          Map.entry("mirror", api -> items(api, Operations.listMirrors()).map(Mirror::name)),
          Map.entry(
              "target", api -> items(api, Operations.listBackupTargets()).map(BackupTarget::name)),
          Map.entry(
              "operation", api -> items(api, Operations.listOperations()).map(Operation::id)));

  private ClusterNames() {}

  /**
   * @param arguments of the command so far, which may select the cluster
   */
  static List<String> of(String kind, List<String> arguments) {
    Source source = SOURCES.get(kind);
    if (source == null) {
      return List.of();
    }
    try (ExecutorService executor = Executors.newSingleThreadExecutor()) {
      Callable<List<String>> request = () -> fetch(source, arguments);
      return executor.invokeAny(List.of(request), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException unavailable) {
      return List.of();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return List.of();
    }
  }

  private static List<String> fetch(Source source, List<String> arguments)
      throws Failure, InterruptedException {
    ConnectionOptions server = new ConnectionOptions();
    new CommandLine(server)
        .setUnmatchedArgumentsAllowed(true)
        .parseArgs(arguments.toArray(String[]::new));
    try (Api api = new Api(server.address(), server.connect(), TIMEOUT)) {
      return source.names(api).toList();
    }
  }

  private static Stream<Volume> volumes(Api api) throws Failure, InterruptedException {
    return api.all(Operations.listVolumes(), Volume::name).stream();
  }

  private static <T extends ApiObject> Stream<T> items(Api api, Call<? extends ItemList<T>> list)
      throws Failure, InterruptedException {
    return api.call(list).items().stream();
  }
}
