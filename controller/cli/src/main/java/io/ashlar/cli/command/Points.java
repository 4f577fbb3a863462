package io.ashlar.cli.command;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.ApiObject;
import io.ashlar.cli.client.binding.Call;
import io.ashlar.cli.client.binding.PagedCall;
import io.ashlar.cli.client.generated.Backup;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Snapshot;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.util.List;
import java.util.function.Function;

/** Finds snapshots and backups by an id, a name, or the name of their group. */
public final class Points {
  private Points() {}

  public static List<Backup> backups(Api api, String name) throws Failure, InterruptedException {
    return find(
        api, Operations.getBackup(name), Operations.listBackups().groupName(name), Backup::id);
  }

  public static List<Snapshot> snapshots(Api api, String name)
      throws Failure, InterruptedException {
    return find(
        api,
        Operations.getSnapshot(name),
        Operations.listSnapshots().groupName(name),
        Snapshot::id);
  }

  private static <T extends ApiObject> List<T> find(
      Api api, Call<T> single, PagedCall<T> group, Function<T, String> id)
      throws Failure, InterruptedException {
    try {
      return List.of(api.call(single));
    } catch (Failure failed) {
      List<T> members = failed.exitCode() == ExitCodes.NOT_FOUND ? api.all(group, id) : List.of();
      if (members.isEmpty()) {
        throw failed;
      }
      return members;
    }
  }

  /** Teams choose their names independently, and a deletion must not take another team's. */
  public static <T> List<T> oneGroup(List<T> members, Function<T, Object> group, String name)
      throws Failure {
    if (members.stream().map(group).distinct().count() > 1) {
      throw new Failure(
          ExitCodes.FAILED,
          "several groups are named '%s'".formatted(name),
          "Give the ids of the members, which 'list -o name' prints.");
    }
    return members;
  }
}
