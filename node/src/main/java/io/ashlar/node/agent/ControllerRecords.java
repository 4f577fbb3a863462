package io.ashlar.node.agent;

import io.ashlar.control.HostPort;
import io.ashlar.control.MembershipMapping;
import io.ashlar.control.v1.CompareAndSetReply;
import io.ashlar.control.v1.CompareAndSetRequest;
import io.ashlar.env.RecordStore;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.Membership;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.ashlar.model.VolumeView;
import io.ashlar.net.NettyTransport;
import io.ashlar.store.ReplicaStore.Callback;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Records through the controller's Volumes service. Calls are made and answered on the data loop,
 * but encoded and decoded elsewhere; addresses of members are learned from every answer in passing.
 */
public final class ControllerRecords implements RecordStore {
  /** Encoding a record with many snapshots would hold up the loop's I/O. */
  private static final Executor SENDER =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().name("record-calls").daemon().factory());

  private final ControllerClient controller;
  private final NettyTransport transport;
  private final Executor loop;

  public ControllerRecords(ControllerClient controller, NettyTransport transport, Executor loop) {
    this.controller = controller;
    this.transport = transport;
    this.loop = loop;
  }

  @Override
  public void read(VolumeId volume, Callback done) {
    send(() -> sendRead(volume, done), done);
  }

  private void sendRead(VolumeId volume, Callback done) {
    ControllerConnection connection = controller.connection();
    connection
        .volumes()
        .get(
            controller.question(volume.value()),
            new Answer<>(connection, message -> told(done::done, message, done), done));
  }

  @Override
  public void compareAndSet(
      VolumeId volume,
      CoordinatorRef caller,
      long expectedRevision,
      Membership next,
      Callback done) {
    send(() -> sendSwap(volume, caller, expectedRevision, next, done), done);
  }

  private void sendSwap(
      VolumeId volume,
      CoordinatorRef caller,
      long expectedRevision,
      Membership next,
      Callback done) {
    CompareAndSetRequest request =
        CompareAndSetRequest.newBuilder()
            .setVolumeId(volume.value())
            .setExpectedRevision(expectedRevision)
            .setCaller(MembershipMapping.message(caller))
            .setMembership(MembershipMapping.message(next))
            .build();
    ControllerConnection connection = controller.connection();
    connection.volumes().compareAndSet(request, new SwapAnswer(connection, volume, done));
  }

  private void send(Runnable call, Callback done) {
    SENDER.execute(() -> {
      try {
        call.run();
      } catch (RuntimeException failed) {
        loop.execute(() -> done.unknown(failed.toString()));
      }
    });
  }

  private VolumeView learn(io.ashlar.control.v1.VolumeView message) {
    message
        .getMembership()
        .getMembersList()
        .forEach(it -> learn(it.getNodeId(), it.getReplicationAddress()));
    message
        .getMembership()
        .getMultiAttachmentsList()
        .forEach(it -> learn(it.getNodeId(), it.getReplicationAddress()));
    return ControlMapping.view(message);
  }

  private void learn(String node, String address) {
    if (!address.isEmpty()) {
      transport.learn(new NodeId(node), HostPort.parse(address).address());
    }
  }

  private Runnable told(
      Consumer<VolumeView> outcome, io.ashlar.control.v1.VolumeView message, Callback done) {
    if (message.getWithheld()) {
      return done::withheld;
    }
    VolumeView view = learn(message);
    return () -> outcome.accept(view);
  }

  /**
   * Hands the one answer, or the lack of it, to the loop. A call may fail after its answer has
   * come: a coordinator would take that for the fate of its next operation.
   */
  private class Answer<T> implements StreamObserver<T> {
    private final ControllerConnection connection;
    private final Function<T, Runnable> good;
    private final Callback done;
    private boolean answered;

    /**
     * @param good reads the answer, and gives what there is to do with it
     */
    Answer(ControllerConnection connection, Function<T, Runnable> good, Callback done) {
      this.connection = connection;
      this.good = good;
      this.done = done;
    }

    @Override
    public void onNext(T value) {
      answered = true;
      loop.execute(understood(value));
    }

    /** A newer controller may say what is not known here: that concerns this volume alone. */
    private Runnable understood(T value) {
      try {
        return good.apply(value);
      } catch (IllegalArgumentException strange) {
        return () -> done.unknown(strange.getMessage());
      }
    }

    @Override
    public final void onError(Throwable error) {
      if (!answered) {
        failed(Status.fromThrowable(error));
      }
    }

    void failed(Status status) {
      if (ControllerClient.isSilence(status)) {
        connection.suspect();
      }
      if (status.getCode() == Status.Code.NOT_FOUND) {
        loop.execute(done::gone);
      } else {
        loop.execute(() -> done.unknown(status.toString()));
      }
    }

    @Override
    public void onCompleted() {}
  }

  private final class SwapAnswer extends Answer<CompareAndSetReply> {
    private final VolumeId volume;
    private final Callback done;

    SwapAnswer(ControllerConnection connection, VolumeId volume, Callback done) {
      super(
          connection,
          // Only a read carries the store's age, and so proves that the record is no old one.
          reply ->
              reply.getVolume().getWithheld()
                  ? () -> done.unknown("the record is withheld")
                  : told(reply.getSwapped() ? done::done : done::refused, reply.getVolume(), done),
          done);
      this.volume = volume;
      this.done = done;
    }

    /**
     * A change that the rules refuse has certainly not happened; what the record says now is read.
     */
    @Override
    void failed(Status status) {
      if (status.getCode() == Status.Code.FAILED_PRECONDITION) {
        loop.execute(() -> readAfterRefusal());
      } else {
        super.failed(status);
      }
    }

    private void readAfterRefusal() {
      read(
          volume,
          new Callback() {
            @Override
            public void done(VolumeView view) {
              done.refused(view);
            }

            @Override
            public void refused(VolumeView view) {
              done.refused(view);
            }

            @Override
            public void unknown(String reason) {
              done.unknown(reason);
            }

            @Override
            public void gone() {
              done.gone();
            }

            @Override
            public void withheld() {
              done.withheld();
            }
          });
    }
  }
}
