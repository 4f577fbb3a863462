package io.ashlar.net;

import io.ashlar.block.PayloadPool;
import io.ashlar.env.Connector;
import io.ashlar.env.Link;
import io.ashlar.model.NodeId;
import io.ashlar.tls.Tls;
import io.ashlar.wire.Message;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollSocketChannelConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Opens and accepts the replication links of one loop. Loop thread only, except for construction,
 * {@link #learn} and {@code listen}.
 */
public final class NettyTransport implements Connector<Message> {
  private static final int CONNECT_MILLIS = 1_500;
  private static final int CONNECTIONS_MAX = 8_192;
  private static final int NEWCOMERS_CROWD = 256;
  private static final long FRAME_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
  private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(2);

  /**
   * Members are heard far more often. This is for those who only answer, and would wait for ever.
   */
  private static final int SILENCE_SECONDS = 60;

  private static final int GONE_SECONDS = 90;

  private final DataLoop loop;
  private final PayloadPool pool;
  private final Map<NodeId, InetSocketAddress> addresses;
  private final Map<Channel, NettyLink> accepted = new HashMap<>();
  private final NewcomerWatch newcomers;

  /** Incoming connections assigned to this loop; read by the listening loop. */
  private final AtomicInteger assigned = new AtomicInteger();

  private final Optional<LinkTls> tls;

  /**
   * @param tls none for plain text
   */
  public NettyTransport(DataLoop loop, PayloadPool pool, Optional<Tls> tls) {
    this(loop, pool, tls.map(LinkTls::new), new ConcurrentHashMap<>());
  }

  private NettyTransport(
      DataLoop loop,
      PayloadPool pool,
      Optional<LinkTls> tls,
      Map<NodeId, InetSocketAddress> addresses) {
    this.addresses = addresses;
    this.loop = loop;
    this.pool = pool;
    this.tls = tls;
    this.newcomers =
        new NewcomerWatch(
            loop, NEWCOMERS_CROWD, (channel, reason) -> accepted.get(channel).refuse(reason));
  }

  /** A transport for another loop, which shares this one's peer addresses and TLS contexts. */
  public NettyTransport on(DataLoop otherLoop, PayloadPool itsPool) {
    return new NettyTransport(otherLoop, itsPool, tls, addresses);
  }

  /** Where a node listens; a later address replaces an earlier one. */
  public void learn(NodeId node, InetSocketAddress address) {
    addresses.put(node, address);
  }

  @Override
  public void connect(NodeId node, Link.Handler<Message> handler) {
    InetSocketAddress address = addresses.get(node);
    if (address == null) {
      loop.execute(() -> handler.closed(null, "the address of node " + node + " is not known"));
      return;
    }
    NettyLink link = new NettyLink(handler, pool, () -> {});
    var _ =
        new Bootstrap()
            .group(loop.group())
            .channel(loop.socketChannel())
            .option(ChannelOption.ALLOCATOR, DataLoop.ALLOCATOR)
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    watch(channel);
                    tls.ifPresent(each -> each.connects(channel, node));
                    channel.pipeline().addLast(link);
                  }
                })
            .connect(address)
            .addListener(done -> {
              if (!done.isSuccess()) {
                String reason =
                    LinkProbe.isRefusal(done.cause())
                        ? REFUSED
                        : String.valueOf(done.cause().getMessage());
                Bugs.guarded("link", () -> handler.closed(null, reason)).run();
              }
            });
  }

  @Override
  public void adopt(Link<Message> detached, Link.Handler<Message> handler) {
    ((NettyLink) detached).attach(loop.group().next(), pool, handler);
  }

  /**
   * Listens; blocks until bound. Every connection gets a handler of its own and has to say
   * something soon.
   *
   * @throws IOException if the address cannot be had
   */
  public Channel listen(InetSocketAddress address, Supplier<Link.Handler<Message>> handlers)
      throws IOException {
    return listen(address, List.of(this), _ -> handlers.get());
  }

  /**
   * Listens, and assigns each connection to the worker that has the fewest.
   *
   * @param handlers called on the connection's loop
   */
  public Channel listen(
      InetSocketAddress address,
      List<NettyTransport> workers,
      Function<DataLoop, Link.Handler<Message>> handlers)
      throws IOException {
    return listen(address, workers, handlers, ReplicaGate.OPEN);
  }

  /** The same; with TLS, the gate decides who reaches a replica. */
  public Channel listen(
      InetSocketAddress address,
      List<NettyTransport> workers,
      Function<DataLoop, Link.Handler<Message>> handlers,
      ReplicaGate gate)
      throws IOException {
    ChannelHandler initializer =
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel channel) {
            NettyTransport worker =
                workers.stream().filter(it -> it.loop.inLoop()).findFirst().orElseThrow();
            worker.accept(
                channel,
                worker.gated(channel, handlers.apply(worker.loop), gate),
                CONNECTIONS_MAX / workers.size());
          }
        };
    try {
      Channel listening =
          new ServerBootstrap()
              .group(loop.group())
              .channel(loop.serverChannel())
              .option(ChannelOption.SO_REUSEADDR, true)
              .handler(new Distributor(workers, initializer))
              .childHandler(initializer)
              .bind(address)
              .sync()
              .channel();
      workers.forEach(worker -> worker.loop.after(LOOK_NANOS, worker::look));
      return listening;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while binding " + address, e);
    } catch (RuntimeException e) {
      throw new IOException("cannot listen on " + address + ": " + e.getMessage(), e);
    }
  }

  /** Closes the connections that this worker has accepted. Any thread. */
  public void closeAccepted() {
    loop.execute(() ->
        List.copyOf(accepted.keySet())
            .forEach(channel -> {
              var _ = channel.close();
            }));
  }

  /** Takes connections ahead of the bootstrap's acceptor, which cannot choose their loop. */
  private static final class Distributor extends ChannelInboundHandlerAdapter {
    private final List<NettyTransport> workers;
    private final ChannelHandler initializer;

    Distributor(List<NettyTransport> workers, ChannelHandler initializer) {
      this.workers = workers;
      this.initializer = initializer;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object connection) {
      Channel channel = (Channel) connection;
      NettyTransport worker =
          Collections.min(workers, Comparator.comparingInt(it -> it.assigned.get()));
      worker.assigned.incrementAndGet();
      channel.pipeline().addLast(initializer);
      var _ = worker.loop.group().register(channel); // closes it on failure
      var _ = channel.closeFuture().addListener(_ -> worker.assigned.decrementAndGet());
    }
  }

  private GatedLink gated(Channel channel, Link.Handler<Message> handler, ReplicaGate gate) {
    GatedLink gated =
        new GatedLink(
            handler,
            gate,
            loop,
            new GatedLink.Connection() {
              @Override
              public Optional<String> peer() {
                return LinkTls.peer(channel);
              }

              @Override
              public void refuse(String reason) {
                Optional.ofNullable(accepted.get(channel)).ifPresent(it -> it.refuse(reason));
              }
            });
    var _ = channel.closeFuture().addListener(_ -> gated.disconnected());
    return gated;
  }

  private void accept(Channel channel, Link.Handler<Message> handler, int connectionsMax) {
    channel.config().setAllocator(DataLoop.ALLOCATOR).setOption(ChannelOption.TCP_NODELAY, true);
    watch(channel);
    NettyLink link = new NettyLink(handler, pool, () -> newcomers.remove(channel));
    tls.ifPresent(each -> each.accepts(channel));
    channel.pipeline().addFirst(new ProbeSink());
    channel.pipeline().addLast(link);
    if (accepted.size() >= connectionsMax) {
      link.refuse("there are " + connectionsMax + " connections already");
      return;
    }
    accepted.put(channel, link);
    newcomers.add(channel);
    var _ =
        channel
            .closeFuture()
            .addListener(done -> {
              accepted.remove(channel);
              newcomers.remove(channel);
            });
  }

  /**
   * No end is heard of a machine that has lost its power: after some silence the kernel asks
   * whether it is there (tcp(7), TCP_KEEPIDLE and TCP_USER_TIMEOUT).
   */
  private static void watch(Channel channel) {
    if (channel.config() instanceof EpollSocketChannelConfig tcp) {
      CongestionControl.choose(tcp);
      tcp.setKeepAlive(true);
      tcp.setTcpKeepIdle(SILENCE_SECONDS);
      tcp.setTcpKeepIntvl(GONE_SECONDS - SILENCE_SECONDS);
      tcp.setTcpUserTimeout((int) TimeUnit.SECONDS.toMillis(GONE_SECONDS));
    }
  }

  /** One timer for all: those that were closed leave nothing behind. */
  private void look() {
    long now = System.nanoTime();
    List.copyOf(accepted.values()).forEach(link -> link.checkProgress(now, FRAME_NANOS_MAX));
    loop.after(LOOK_NANOS, this::look);
  }
}
