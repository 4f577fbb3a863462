package io.ashlar.controller.csi;

import io.ashlar.controller.internal.request.VolumeWatch;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.ClusterStore;
import io.ashlar.controller.store.ClusterStore.Collection;
import io.ashlar.controller.store.Records;
import java.util.function.Consumer;

/**
 * @deprecated use {@link VolumeWatch}
 */
@Deprecated
public final class VolumeWaits implements AutoCloseable {
  final VolumeWatch watch;

  VolumeWaits(VolumeWatch watch) {
    this.watch = watch;
  }

  /** With a watch of its own. */
  public VolumeWaits(ClusterStore store, Records<VolumeRecord> volumes) {
    this(
        new VolumeWatch(
            listener ->
                store.watch(
                    Collection.VOLUMES,
                    store.list(Collection.VOLUMES).revision(),
                    new Forwarder(listener))));
  }

  /** Shares the watch of the records' cache, which must be loaded. */
  public VolumeWaits(Records<VolumeRecord> volumes) {
    this(new VolumeWatch(volumes));
  }

  private record Forwarder(Consumer<String> listener) implements ClusterStore.Watcher {
    @Override
    public void changed(ClusterStore.Change change) {
      listener.accept(change.key());
    }

    @Override
    public void missed() {} // waiters also poll
  }

  @Override
  public void close() {
    watch.close();
  }
}
