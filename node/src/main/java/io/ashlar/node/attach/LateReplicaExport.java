package io.ashlar.node.attach;

import io.ashlar.block.BlockDevice;
import io.ashlar.block.BlockDevice.MappedCallback;
import io.ashlar.block.BlockRequest;
import io.ashlar.block.DeviceGeometry;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.node.frontend.nbd.ReplicaExport;
import io.ashlar.runtime.ReplicaHost;
import java.util.List;
import java.util.Optional;

/**
 * Exports a replica of another loop, whose store can be looked up only there: at the first session.
 * That loop only, except for the geometry.
 */
final class LateReplicaExport implements BlockDevice {
  private final ReplicaHost host;
  private final ReplicaMeta meta;
  private final int snapshot;

  /** Empty if the replica was deleted meanwhile. */
  private Optional<ReplicaExport> export = Optional.empty();

  LateReplicaExport(ReplicaHost host, ReplicaMeta meta, int snapshot) {
    this.snapshot = snapshot;
    this.host = host;
    this.meta = meta;
  }

  @Override
  public DeviceGeometry geometry() {
    return ReplicaExport.geometryOf(meta.sizeBytes());
  }

  @Override
  public long openSession() {
    export =
        export.or(() ->
            host.store(meta.volume())
                .map(it ->
                    new ReplicaExport(it, snapshot, host.ports().pool(), host.ports().timers())));
    return export.map(ReplicaExport::openSession).orElse(0L);
  }

  @Override
  public void endSession(long session) {
    export.ifPresent(it -> it.endSession(session));
  }

  @Override
  public void submit(long session, BlockRequest request) {
    export.ifPresentOrElse(
        it -> it.submit(session, request), () -> request.fail(BlockRequest.Status.IO_ERROR));
  }

  @Override
  public void mapped(long session, long offsetBytes, long lengthBytes, MappedCallback done) {
    export.ifPresentOrElse(
        it -> it.mapped(session, offsetBytes, lengthBytes, done),
        () -> done.done(BlockRequest.Status.IO_ERROR, List.of()));
  }
}
