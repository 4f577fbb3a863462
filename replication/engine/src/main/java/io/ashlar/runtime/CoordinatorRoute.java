package io.ashlar.runtime;

import io.ashlar.block.BlockDevice;
import io.ashlar.codec.VolumeKey;
import io.ashlar.env.RecordStore;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.Membership;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.ashlar.model.VolumeView;
import io.ashlar.wire.Forwarded;
import java.util.Optional;

/**
 * Connects one node's attachment of a multi-attached volume to the volume's coordinator. It
 * forwards to the node that the record names, and opens a coordinator here when the role is vacant.
 * It never takes the role from another node: only the controller's fence does. Loop thread only.
 */
public final class CoordinatorRoute {
  private static final long RETRY_NANOS_MIN = 10_000_000;

  /** The node that the route runs on. */
  public interface Host {
    /**
     * Opens a coordinator for the attachment.
     *
     * @param inUse its device has been served before
     */
    void openCoordinator(boolean inUse, VolumeCoordinator.Listener listener);

    /** Closes that coordinator, or cancels its opening. */
    void closeCoordinator(Runnable then);

    /** The device through which the requests of all nodes reach the coordinator. */
    BlockDevice deviceOf(VolumeCoordinator coordinator);

    /** Requests go to this device now. Those that failed with SHUT_DOWN must be resent to it. */
    void serving(BlockDevice device, long sizeBytes);

    /** That device has ended. */
    void interrupted();

    /** The volume has grown on all in-sync replicas. */
    void resized(long sizeBytes);

    /** The record no longer has this attachment. The last call. */
    void revoked(String reason);
  }

  /**
   * @param inUse an earlier process created the device
   */
  public record Target(VolumeId volume, long generation, Optional<VolumeKey> key, boolean inUse) {}

  private final NodePorts ports;
  private final ForwardingServers servers;
  private final Target target;
  private final Host host;

  /** The newest record seen. It never goes back, or a flush could reach a replaced coordinator. */
  private VolumeView record;

  /** At most one of the two is not null. */
  private Local local;

  private ForwardingClient remote;

  private volatile long sizeBytes;
  private boolean inUse;
  private boolean closed;
  private long retryNanos = RETRY_NANOS_MIN;
  private String waitingFor = "the volume's record";

  public CoordinatorRoute(NodePorts ports, ForwardingServers servers, Target target, Host host) {
    this.ports = ports;
    this.servers = servers;
    this.target = target;
    this.host = host;
    this.inUse = target.inUse();
  }

  public void open() {
    readRecord();
  }

  /** Empty unless the coordinator is to be found on another node; then "" while it is reachable. */
  public Optional<String> waitingForRemote() {
    return local == null ? Optional.of(waitingFor) : Optional.empty();
  }

  /** The controller has resized this node's replica, if it has one. True if the device may grow. */
  public boolean replicaResized(long bytes) {
    if (local == null || local.server == null) {
      return false;
    } // the coordinator announces it
    local.server.resized(bytes);
    return true;
  }

  /** The device is about to get this size, which the record has. */
  public void grow(long bytes) {
    sizeBytes = Math.max(sizeBytes, bytes);
  }

  /** Gives up the coordinator's role, if this node has it. */
  public void close(Runnable then) {
    closed = true;
    if (local != null) {
      if (local.server != null) {
        local.server.drain();
      }
      host.closeCoordinator(then);
      return;
    }
    if (remote != null) {
      remote.close("the volume is being detached", false);
    }
    then.run();
  }

  private void readRecord() {
    if (!closed) {
      ports.records().read(target.volume(), new Read());
    }
  }

  private void retry() {
    ports.timers().after(retryNanos, this::readRecord);
    retryNanos = Math.min(2 * retryNanos, ports.timing().storeRetry());
  }

  private void learn(VolumeView view) {
    if (record == null || view.revision() > record.revision()) {
      record = view;
    }
  }

  private final class Read implements RecordStore.Callback {
    @Override
    public void done(VolumeView view) {
      learn(view);
      if (record.membership().generationOf(ports.node()) != target.generation()) {
        revoke("the record no longer has this attachment");
      } else if (!closed && !forward()) {
        local = new Local();
        host.openCoordinator(inUse, local);
      }
    }

    @Override
    public void refused(VolumeView view) {
      done(view);
    }

    @Override
    public void unknown(String reason) {
      if (!closed && !forward()) {
        waitingFor = "the volume's record: " + reason;
        retry();
      }
    }

    @Override
    public void gone() {
      revoke("the volume is deleted");
    }

    @Override
    public void withheld() {
      revoke("the record no longer has this attachment");
    }
  }

  private void revoke(String reason) {
    if (!closed) {
      closed = true;
      host.revoked(reason);
    }
  }

  /** False if the record names no coordinator of another attached node. */
  private boolean forward() {
    Optional<CoordinatorRef> coordinator =
        Optional.ofNullable(record)
            .map(VolumeView::membership)
            .filter(it -> it.attachment().isPresent())
            .flatMap(Membership::coordinator)
            .filter(it -> !it.node().equals(ports.node()));
    coordinator.ifPresent(this::connect);
    return coordinator.isPresent();
  }

  private void connect(CoordinatorRef coordinator) {
    waitingFor = "the coordinator on " + coordinator.node();
    Forwarded.Open open =
        new Forwarded.Open(
            0,
            ports.cluster(),
            target.volume(),
            ports.node(),
            target.generation(),
            coordinator.instance(),
            ports.rng().nextLong());
    remote =
        new ForwardingClient(ports, open, target.key(), () -> sizeBytes, new Remote(coordinator));
    remote.connect(coordinator.node());
  }

  private void serve(BlockDevice device, long bytes) {
    inUse = true;
    retryNanos = RETRY_NANOS_MIN;
    waitingFor = "";
    grow(bytes);
    host.serving(device, bytes);
  }

  private final class Remote implements ForwardingClient.Listener, RecordStore.Callback {
    private final CoordinatorRef coordinator;
    private final NodeId node;
    private boolean served;
    private boolean ended;

    Remote(CoordinatorRef coordinator) {
      this.coordinator = coordinator;
      this.node = coordinator.node();
    }

    /** A coordinator that is cut off from the store and the replicas does not know of its fence. */
    @Override
    public void stalled() {
      ports.records().read(target.volume(), this);
    }

    @Override
    public void done(VolumeView view) {
      learn(view);
      if (!ended && !record.membership().names(coordinator.instance())) {
        remote.close("the coordinator has been replaced", true);
      }
    }

    @Override
    public void refused(VolumeView view) {}

    @Override
    public void unknown(String reason) {}

    @Override
    public void gone() {}

    @Override
    public void withheld() {
      if (!ended) {
        remote.close("the record no longer has this attachment", true);
      }
    }

    @Override
    public void serving(long bytes, boolean first) {
      if (first) {
        served = true;
        ports.log().accept(target.volume(), "event=forwarding to=" + node);
        serve(remote, bytes);
      } else {
        grow(bytes);
        host.resized(bytes);
      }
    }

    @Override
    public void closed(String reason, boolean refused) {
      ended = true;
      remote = null;
      waitingFor = "the coordinator on %s: %s".formatted(node, reason);
      if (!served) {
        retry();
        return;
      }
      ports.log().accept(target.volume(), "event=forwarding_ended reason=\"%s\"".formatted(reason));
      host.interrupted();
      // After a broken connection the coordinator is probably still there; that needs no
      // controller.
      if (refused || closed || !forward()) {
        readRecord();
      }
    }
  }

  private final class Local implements VolumeCoordinator.Listener {
    /** Both null until the coordinator has read the record. */
    private VolumeCoordinator coordinator;

    private ForwardingServer server;

    @Override
    public void recordChanged(VolumeCoordinator of) {
      if (server == null) {
        coordinator = of;
        server = new ForwardingServer(ports, of, target.key());
        servers.add(target.volume(), server);
      }
      learn(of.machine().view().orElseThrow());
      server.recordChanged();
    }

    @Override
    public void serving(VolumeView view) {
      BlockDevice device = host.deviceOf(coordinator);
      server.serve(device, view.sizeBytes());
      serve(device, view.sizeBytes());
    }

    @Override
    public void closed(String reason) {
      if (server != null) {
        servers.remove(target.volume(), server);
        server.close();
      }
      local = null;
      waitingFor = "a coordinator: " + reason;
      host.interrupted();
      retry();
    }
  }
}
