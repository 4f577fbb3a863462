package io.ashlar.controller.metadata.etcd;

import io.ashlar.controller.metadata.ClusterStore.StoreException;
import io.ashlar.text.TextFiles;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.GrpcSslContexts;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Clients of etcd as we want them, and how their answers are waited for. */
public final class EtcdClients {
  /**
   * A request ends by then, whatever the member does. Without it the library would keep a write for
   * an etcd that is away, and send it when that is back, long after its caller has given up.
   */
  private static final Duration REQUEST = Duration.ofSeconds(5);

  /** Reads are repeated by the library when a member is away, twice at most. */
  private static final Duration ANSWER = REQUEST.multipliedBy(3).plusSeconds(3);

  /** After which a member that says nothing any more is left for another one. */
  private static final Duration SILENCE = Duration.ofSeconds(10);

  private static final Duration PING = Duration.ofSeconds(3);

  /**
   * What etcd knows us by, in PEM files.
   *
   * @param authority of etcd's certificates
   */
  public record Identity(Path authority, Path certificate, Path key) {}

  private EtcdClients() {}

  /**
   * @param endpoints of the members; {@code https} if there is an identity
   * @throws IOException if the identity's files cannot be used
   */
  public static Client open(List<URI> endpoints, Optional<Identity> identity) throws IOException {
    Calls calls = new Calls();
    ClientBuilder builder =
        Client.builder()
            .endpoints(endpoints)
            .interceptor(calls)
            .keepaliveTime(SILENCE)
            .keepaliveTimeout(PING)
            .connectTimeout(PING)
            .maxInboundMessageSize(Integer.MAX_VALUE);
    // The library puts the endpoints into the path of a URI, where the brackets of IPv6 are
    // illegal.
    builder.target(builder.target().replace("[", "%5B").replace("]", "%5D"));
    if (identity.isPresent()) {
      Identity self = identity.get();
      builder.sslContext(
          GrpcSslContexts.forClient()
              .trustManager(TextFiles.open(self.authority()))
              .keyManager(TextFiles.open(self.certificate()), TextFiles.open(self.key()))
              .build());
    }
    Client client = builder.build();
    calls.channel = channelOf(client);
    return client;
  }

  /**
   * The library has no way to ask for it, nor to say how long a channel waits before it tries to
   * connect again: up to two minutes, by which time etcd may long be back.
   */
  private static ManagedChannel channelOf(Client client) {
    try {
      Field manager = client.getClass().getDeclaredField("connectionManager");
      manager.setAccessible(true);
      Method channel = manager.getType().getDeclaredMethod("getChannel");
      channel.setAccessible(true);
      return (ManagedChannel) channel.invoke(manager.get(client));
    } catch (ReflectiveOperationException changed) {
      throw new IllegalStateException("this release of jetcd is another one inside", changed);
    }
  }

  /** Gives calls a deadline, but not streams, which stay open; each tries to connect at once. */
  private static final class Calls implements ClientInterceptor {
    private volatile ManagedChannel channel;

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      if (channel != null && channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
        channel.resetConnectBackoff();
      }
      boolean once = method.getType() == MethodDescriptor.MethodType.UNARY;
      return next.newCall(
          method,
          once ? options.withDeadlineAfter(REQUEST.toMillis(), TimeUnit.MILLISECONDS) : options);
    }
  }

  /**
   * Waits for an answer.
   *
   * @throws StoreException if there is none; what was asked for may have happened all the same
   */
  static <T> T await(String what, CompletableFuture<T> answer) {
    return await(what, answer, ANSWER);
  }

  static <T> T await(String what, CompletableFuture<T> answer, Duration patience) {
    try {
      return answer.get(patience.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException failed) {
      throw new StoreException(
          what + " in etcd failed: " + failed.getCause().getMessage(), failed.getCause());
    } catch (TimeoutException late) {
      throw new StoreException(what + " in etcd: no answer within " + patience, late);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new StoreException(what + " in etcd was interrupted", interrupted);
    }
  }
}
