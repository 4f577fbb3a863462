package io.ashlar.controller.sim;

import io.ashlar.controller.kubernetes.declared.OperationSpec;
import io.ashlar.controller.state.Replacement;
import io.ashlar.controller.state.Rewind;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.VolumeId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * One {@code AshlarOperation} of an {@link Application}, which Git keeps creating again amid the
 * other verbs and all faults. It begins at most once, and succeeds only if it has begun.
 */
final class DeclaredVerbs {
  private static final int REPLAYS_MAX = 5;

  private final ModelSite site;
  private final World world;
  private final List<Record> choices;
  private final BiConsumer<String, Runnable> runner;
  private Optional<OperationManifest> manifest = Optional.empty();
  private int starts;
  private int replays;

  DeclaredVerbs(ModelSite site, List<String> claims, String group, VolumeId deleted) {
    this.site = site;
    world = site.world;
    choices =
        List.of(
            new OperationSpec.Rewind(claims, null, group, null),
            new OperationSpec.Rewind(List.of(claims.getLast()), null, group, null),
            new OperationSpec.Replace(claims.getFirst(), null, deleted.value()));
    runner = world.loop.runner;
    world.loop.runner =
        (name, task) ->
            runner.accept(name, name.equals("declared-operations") ? () -> watch(task) : task);
  }

  void act() {
    manifest = manifest.or(() -> Optional.of(OperationManifest.of(site, world.pick(choices))));
    manifest.orElseThrow().recreate();
  }

  private void watch(Runnable pass) {
    if (manifest.isEmpty()) {
      pass.run();
      return;
    }
    Set<String> before = operations();
    pass.run();
    if (!before.containsAll(operations())) {
      world.count("declared_operations_begun");
      Violation.require(++starts == 1, "a resource runs twice: %s", manifest.get().spec());
    }
    Violation.require(
        starts > 0
            || manifest.get().status().filter(it -> it.phase().equals("Succeeded")).isEmpty(),
        "a resource succeeds without running: %s",
        manifest.get().spec());
    if (manifest.get().isFinished() && replays < REPLAYS_MAX && world.random.nextInt(10) == 0) {
      replays++;
      manifest.get().recreate();
    }
  }

  /** Those that have not ended. The members of a group count as one. */
  private Set<String> operations() {
    Set<String> all = new HashSet<>();
    for (VolumeRecord volume : world.records()) {
      Rewind.unfinished(volume)
          .map(it ->
              it.group().map(Rewind.Group::id).orElse(volume.id() + "/" + it.requestedMillis()))
          .ifPresent(all::add);
      Replacement.unfinished(volume)
          .map(it -> it.displaced() + " " + it.requestedMillis())
          .ifPresent(all::add);
    }
    return all;
  }

  void withdraw() {
    manifest.ifPresent(OperationManifest::delete);
    world.loop.runner = runner;
  }
}
