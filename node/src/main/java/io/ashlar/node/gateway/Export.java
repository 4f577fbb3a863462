package io.ashlar.node.gateway;

import io.ashlar.control.v1.GatewayPlan;
import io.ashlar.control.v1.GatewayStatus;
import io.ashlar.control.v1.ShareClient;
import io.ashlar.model.VolumeId;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The server side of one volume: runs Ganesha while the plan says so, and admits its clients. */
final class Export {
  private final VolumeId volume;
  private final GatewayFiles files;
  private final Connections connections = new Connections();
  private volatile GatewayPlan plan = GatewayPlan.getDefaultInstance();
  private volatile Optional<Ganesha> server = Optional.empty();
  private volatile Optional<Drain> drain = Optional.empty();

  Export(VolumeId volume, GatewayFiles files) {
    this.volume = volume;
    this.files = files;
  }

  /** Clients that the plan omits are disconnected when this returns. */
  GatewayStatus.Builder apply(GatewayPlan next) {
    boolean stops = next.getMountPoint().isEmpty();
    if (stops && drain.isEmpty() && server.filter(Ganesha::isServing).isPresent()) {
      drain = Optional.of(new Drain(System.nanoTime()));
    }
    plan = next;
    connections.sweep();
    server = server.filter(it -> !it.hasEnded());
    if (drain.isPresent()) {
      stopOnceDrained(drain.get());
    } else if (stops) {
      server.ifPresent(Ganesha::stop);
    } else if (server.isEmpty()) {
      server =
          Optional.of(
              new Ganesha(volume, Path.of(next.getMountPoint()), () -> plan.getShare(), files));
    }
    return GatewayStatus.newBuilder()
        .setApplied(next)
        .setRunning(server.isPresent())
        .setServing(serving().isPresent())
        .setProblem(server.map(Ganesha::problem).orElse(""));
  }

  private void stopOnceDrained(Drain current) {
    if (current.isComplete(connections.channels(), System.nanoTime())) {
      server.ifPresent(Ganesha::stop);
      drain = Optional.empty();
      connections.sweep();
    }
  }

  private Optional<Ganesha> serving() {
    return server.filter(it -> it.isServing() && drain.isEmpty());
  }

  /** A connection to Ganesha for an authenticated node. Completes on the loop. */
  CompletableFuture<Channel> connect(EventLoop loop, Hello hello) {
    Optional<ShareClient> client = admitted(plan, hello);
    Optional<Ganesha> serving = serving();
    if (client.isEmpty() || serving.isEmpty()) {
      return CompletableFuture.failedFuture(
          new IOException("volume " + volume + " is not served here to node " + hello.node()));
    }
    return serving
        .get()
        .connect(loop, client.get())
        .thenApplyAsync(
            channel -> {
              serving.get().addHandlers(channel.pipeline());
              connections.keepWhile(channel, () -> stillAdmitted(hello).equals(client));
              return channel;
            },
            loop);
  }

  private Optional<ShareClient> stillAdmitted(Hello hello) {
    GatewayPlan current = plan;
    return drain.isPresent() ? listed(current, hello) : admitted(current, hello);
  }

  static Optional<ShareClient> admitted(GatewayPlan plan, Hello hello) {
    return plan.getMountPoint().isEmpty() ? Optional.empty() : listed(plan, hello);
  }

  private static Optional<ShareClient> listed(GatewayPlan plan, Hello hello) {
    if (plan.getShare().getGeneration() != hello.generation()) {
      return Optional.empty();
    }
    // A client whose node daemon is down keeps its connection.
    return plan.getShare().getClientsList().stream()
        .filter(client -> client.getNode().equals(hello.node()))
        .map(client -> client.toBuilder().clearUnreachable().build())
        .findFirst();
  }
}
