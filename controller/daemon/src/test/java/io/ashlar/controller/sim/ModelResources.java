package io.ashlar.controller.sim;

import io.ashlar.controller.platform.resource.Declared;
import io.ashlar.controller.platform.resource.DeclaredResources;
import io.ashlar.controller.platform.resource.ResourceKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The custom resources that users write. Status updates fail as the metadata store's writes do. */
final class ModelResources implements DeclaredResources {
  /** Whether the definitions exist. */
  boolean served = true;

  /** Of the chart's admission policies. */
  Optional<Long> enforcedSinceMillis = Optional.of(0L);

  private final World world;
  private final Map<String, SortedMap<String, Declared<?, ?>>> byKind = new HashMap<>();
  private long versions;

  ModelResources(World world) {
    this.world = world;
  }

  @SuppressWarnings("unchecked") // resources are stored under their own kind
  private <S, T> SortedMap<String, Declared<S, T>> of(ResourceKind<S, T> kind) {
    return (SortedMap<String, Declared<S, T>>)
        (SortedMap<String, ?>) byKind.computeIfAbsent(kind.name(), _ -> new TreeMap<>());
  }

  /** As kubectl apply. */
  <S, T> void apply(ResourceKind<S, T> kind, String namespace, String name, S spec) {
    String version = Long.toString(++versions);
    of(kind)
        .compute(
            namespace + "/" + name,
            (_, old) ->
                old == null
                    ? new Declared<>(
                        namespace,
                        name,
                        version,
                        version,
                        1,
                        world.loop.epochMillis(),
                        spec,
                        Optional.empty())
                    : changed(old, spec, old.status()));
    world.activity++;
  }

  private <S, T> Declared<S, T> changed(Declared<S, T> old, S spec, Optional<T> status) {
    return new Declared<>(
        old.namespace(),
        old.name(),
        old.uid(),
        Long.toString(++versions),
        old.generation() + (spec.equals(old.spec()) ? 0 : 1),
        old.createdMillis(),
        spec,
        status);
  }

  void delete(ResourceKind<?, ?> kind, String namespace, String name) {
    of(kind).remove(namespace + "/" + name);
    world.activity++;
  }

  <S, T> Optional<T> status(ResourceKind<S, T> kind, String namespace, String name) {
    return Optional.ofNullable(of(kind).get(namespace + "/" + name)).flatMap(Declared::status);
  }

  @Override
  public <S, T> Optional<List<Declared<S, T>>> list(ResourceKind<S, T> kind) {
    return Optional.of(List.copyOf(of(kind).values())).filter(_ -> served);
  }

  @Override
  public <S, T> void report(ResourceKind<S, T> kind, Declared<S, T> resource, T status) {
    String key = resource.namespace() + "/" + resource.name();
    if (resource.equals(of(kind).get(key))
        && !resource.status().equals(Optional.of(status))
        && !world.store.down
        && (world.store.failureRate == 0 || world.random.nextDouble() >= world.store.failureRate)) {
      of(kind).put(key, changed(resource, resource.spec(), Optional.of(status)));
      world.activity++;
    }
  }

  @Override
  public Optional<Long> enforcedSinceMillis(String policy) {
    return enforcedSinceMillis;
  }
}
