package io.ashlar.net;

import io.ashlar.env.Readiness;
import io.ashlar.env.StallDetector;
import io.ashlar.env.Timers;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.IoEvent;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoRegistration;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SelectStrategyFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.FileDescriptor;
import java.lang.management.ManagementFactory;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** One thread of the data path, with its sockets and timers. */
public final class DataLoop implements Timers, Executor, Readiness, AutoCloseable {
  /**
   * Buffers of the loop's sockets. Netty's default falls back to fresh memory for what comes in
   * large pieces, which has to be filled with zeros each time.
   */
  public static final ByteBufAllocator ALLOCATOR = PooledByteBufAllocator.DEFAULT;

  private final MultiThreadIoEventLoopGroup group;
  private final IoEventLoop loop;
  private final boolean epoll;
  private final String name;
  private final AdaptivePolling polling = new AdaptivePolling(System::nanoTime);
  private final StallDetector stalls = new StallDetector(System::nanoTime, this);
  private volatile long threadId;

  public DataLoop(String name) {
    this(name, /* busyPolling= */ false);
  }

  /**
   * @param busyPolling whether to poll briefly before sleeping; needs epoll
   */
  public DataLoop(String name, boolean busyPolling) {
    epoll = Epoll.isAvailable();
    this.name = name;
    SelectStrategyFactory waiting =
        busyPolling ? () -> polling : DefaultSelectStrategyFactory.INSTANCE;
    IoHandlerFactory factory =
        epoll ? EpollIoHandler.newFactory(0, waiting) : NioIoHandler.newFactory();
    group = new TimeSlicedLoopGroup(name, factory, polling::foundWork);
    loop = group.next();
    execute(stalls::start);
    execute(() -> threadId = Thread.currentThread().threadId());
  }

  public String name() {
    return name;
  }

  /**
   * Its CPU time without busy polling, which would make any active loop look saturated. Any thread.
   */
  public long busyNanos() {
    long cpuNanos =
        threadId == 0 ? 0 : ManagementFactory.getThreadMXBean().getThreadCpuTime(threadId);
    return Math.max(0, cpuNanos - polling.pollingNanos());
  }

  /** For channels that live on this loop. */
  public MultiThreadIoEventLoopGroup group() {
    return group;
  }

  public Class<? extends SocketChannel> socketChannel() {
    return epoll ? EpollSocketChannel.class : NioSocketChannel.class;
  }

  public Class<? extends ServerChannel> serverChannel() {
    return epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
  }

  public Class<? extends ServerChannel> unixServerChannel() {
    return epoll ? EpollServerDomainSocketChannel.class : NioServerDomainSocketChannel.class;
  }

  public SocketAddress unixAddress(Path path) {
    return epoll
        ? new io.netty.channel.unix.DomainSocketAddress(path.toString())
        : UnixDomainSocketAddress.of(path);
  }

  @Override
  public long stalledNanos(long windowNanos) {
    return stalls.stalledNanos(windowNanos);
  }

  @Override
  public boolean inLoop() {
    return loop.inEventLoop();
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(guarded(task));
  }

  private static Runnable guarded(Runnable task) {
    return Bugs.guarded("loop", task);
  }

  @Override
  public void after(long delayNanos, Runnable task) {
    try {
      if (delayNanos <= 0) {
        execute(task);
      } else {
        var _ = loop.schedule(guarded(task), delayNanos, TimeUnit.NANOSECONDS);
      }
    } catch (RejectedExecutionException rejected) {
      // Loops close one after the other, and the rest may still send to this one.
      if (!loop.isShuttingDown()) {
        throw rejected;
      }
    }
  }

  @Override
  public Optional<Watched> whenReadable(int fd, Runnable task) {
    if (!epoll) {
      return Optional.empty();
    }
    // On the loop itself it is registered at once.
    IoRegistration registration =
        loop.register(new Watch(new FileDescriptor(fd), guarded(task))).getNow();
    registration.submit(EpollIoOps.EPOLLIN.with(EpollIoOps.EPOLLET));
    return Optional.of(registration::cancel);
  }

  /** A descriptor that is somebody else's to close. */
  private record Watch(FileDescriptor fd, Runnable task) implements EpollIoHandle {
    @Override
    public void handle(IoRegistration registration, IoEvent event) {
      task.run();
    }

    @Override
    public void close() {}
  }

  @Override
  public void close() {
    group.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(3, TimeUnit.SECONDS);
  }
}
