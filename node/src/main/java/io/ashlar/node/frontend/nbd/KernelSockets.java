package io.ashlar.node.frontend.nbd;

import io.ashlar.block.BlockDevice;
import io.ashlar.block.PayloadPool;
import io.ashlar.net.DataLoop;
import io.ashlar.node.frontend.driver.SysfsDisk;
import io.ashlar.node.frontend.queue.RequestBudget;
import io.ashlar.sys.FileDescriptorIo;
import io.ashlar.sys.SocketPair;
import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Serves the kernel's NBD driver over socket pairs, with no client limit and no timeouts. */
final class KernelSockets {
  /** Holds a whole request, so the kernel rarely blocks in the middle of one. */
  private static final int SEND_BUFFER_BYTES = SysfsDisk.REQUEST_BYTES_MAX;

  /** Gives the kernel its end of a socket pair. */
  interface Handover {
    void accept(int descriptor) throws IOException;
  }

  /**
   * Our end of a socket pair.
   *
   * @param ended completes when it is closed and its session has ended
   */
  record Link(Channel channel, CompletableFuture<Void> ended) {
    void close() {
      var _ = channel.close();
      ended.join();
    }
  }

  private final DataLoop loop;
  private final PayloadPool pool;
  private final RequestBudget budget;

  KernelSockets(DataLoop loop, PayloadPool pool, RequestBudget budget) {
    this.loop = loop;
    this.pool = pool;
    this.budget = budget;
  }

  /** Blocks. If the kernel does not keep its end, the link ends at once. */
  Link open(BlockDevice target, Handover handover) throws IOException {
    SocketPair pair = KernelSocketPair.open(SEND_BUFFER_BYTES);
    try {
      Link link = CompletableFuture.supplyAsync(() -> serve(pair.first(), target), loop).join();
      handover.accept(pair.second());
      return link;
    } finally {
      FileDescriptorIo.close(pair.second());
    }
  }

  private Link serve(int descriptor, BlockDevice target) {
    Channel channel = new EpollDomainSocketChannel(descriptor);
    channel.config().setAllocator(DataLoop.ALLOCATOR);
    NbdConnection connection =
        new NbdConnection(channel, pool, budget, new Exports.Export(target, false));
    channel
        .pipeline()
        .addLast(new FlushConsolidationHandler(NbdServer.FLUSH_AFTER_REPLIES, true), connection);
    CompletableFuture<Void> ended = new CompletableFuture<>();
    // Not channelInactive: a channel whose registration fails never becomes active.
    var _ =
        channel
            .closeFuture()
            .addListener(closed ->
                loop.execute(() -> {
                  connection.lost();
                  ended.complete(null);
                }));
    var _ = loop.group().register(channel);
    return new Link(channel, ended);
  }
}
