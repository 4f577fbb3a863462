package io.ashlar.node.attach;

import io.ashlar.block.BlockDevice;
import io.ashlar.block.PayloadPool;
import io.ashlar.env.Timers;
import io.ashlar.model.DiskClass;
import io.ashlar.model.VolumeId;
import io.ashlar.node.frontend.nbd.Exports;
import io.ashlar.node.frontend.nbd.Exports.Export;
import io.ashlar.node.frontend.nbd.ReplicaExport;
import io.ashlar.node.loop.LocalReplicas;
import io.ashlar.runtime.CrossLoopDevice;
import io.ashlar.runtime.ReplicaHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What this node offers by NBD: attached volumes under their id, and the replicas of this node,
 * read-only and for inspection, as {@code replica/<volume or snapshot id>}. Loop thread only.
 */
public final class NodeExports implements Exports {
  private static final String REPLICA = "replica/";

  private final Attachments attachments;
  private final LocalReplicas replicas;
  private final PayloadPool pool;
  private final Timers timers;

  /**
   * @param timers the loop of the default pool, to which {@code pool} belongs
   */
  public NodeExports(
      Attachments attachments, LocalReplicas replicas, PayloadPool pool, Timers timers) {
    this.attachments = attachments;
    this.replicas = replicas;
    this.pool = pool;
    this.timers = timers;
  }

  @Override
  public List<String> names() {
    List<String> names = new ArrayList<>();
    attachments.volumes().stream()
        // A client that lists also opens each name, and fails at one that is refused.
        .filter(volume -> attachments.export(volume).isPresent())
        .sorted()
        .forEach(volume -> names.add(volume.value()));
    replicas.all().stream()
        .flatMap(it -> it.replicas().volumes().stream())
        .distinct()
        .sorted()
        .forEach(volume -> names.add(REPLICA + volume));
    return names;
  }

  @Override
  public Optional<Export> open(String name) {
    try {
      if (name.startsWith(REPLICA)) {
        String[] id = name.substring(REPLICA.length()).split("@", 2);
        int snapshot = id.length == 1 ? 0 : Integer.parseInt(id[1]);
        return replica(new VolumeId(id[0]), snapshot).map(it -> new Export(it, true));
      }
      return attachments.export(new VolumeId(name));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private Optional<BlockDevice> replica(VolumeId volume, int snapshot) {
    LocalReplicas.Pool home = replicas.current(volume);
    ReplicaHost host = home.replicas();
    return home.diskClass().equals(DiskClass.DEFAULT)
        ? host.store(volume).map(it -> new ReplicaExport(it, snapshot, pool, timers))
        : host.published(volume)
            .map(it ->
                new CrossLoopDevice(
                    new LateReplicaExport(host, it, snapshot), host.ports().timers(), timers));
  }
}
