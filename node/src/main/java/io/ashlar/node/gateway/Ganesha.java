package io.ashlar.node.gateway;

import io.ashlar.control.v1.ShareClient;
import io.ashlar.control.v1.ShareView;
import io.ashlar.guard.ThreadFailures;
import io.ashlar.model.VolumeId;
import io.ashlar.node.mount.FileSystemKind;
import io.ashlar.node.mount.ShareLayout;
import io.ashlar.sys.NetworkNamespace;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one NFS-Ganesha process running, in a network namespace that only this object's thread
 * shares. No method blocks, even if the volume stalls.
 */
final class Ganesha {
  private static final Logger log = LoggerFactory.getLogger(Ganesha.class);
  private static final InetSocketAddress ADDRESS =
      new InetSocketAddress("127.0.0.1", GaneshaConfig.PORT);
  private static final String CAPABILITIES =
      "-all,+chown,+dac_override,+dac_read_search,+fowner,+fsetid,+setgid,+setuid";
  private static final Duration RESTART_INTERVAL = Duration.ofSeconds(3);
  private static final int CONNECT_MILLIS = 1000;
  private static final SecureRandom EPOCHS = new SecureRandom();

  private final VolumeId volume;
  private final Path mountPoint;
  private final Supplier<ShareView> share;
  private final GatewayFiles files;
  private final JournalCommitter journal;
  private final WritebackErrors writebackErrors = new WritebackErrors();
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("ganesha").daemon().factory());

  // Confined to the thread.
  private long nextStartNanos = System.nanoTime();

  private volatile Optional<Process> process = Optional.empty();
  private volatile boolean stopping;
  private volatile boolean serving;
  private volatile String problem = "";

  Ganesha(VolumeId volume, Path mountPoint, Supplier<ShareView> share, GatewayFiles files) {
    this.volume = volume;
    this.mountPoint = mountPoint;
    this.share = share;
    this.files = files;
    this.journal = new JournalCommitter(ShareLayout.export(mountPoint).getParent());
    var _ =
        thread.scheduleWithFixedDelay(
            ThreadFailures.repeatable(this::supervise), 0, 200, TimeUnit.MILLISECONDS);
  }

  boolean isServing() {
    return serving && !stopping;
  }

  boolean hasEnded() {
    return thread.isTerminated() && journal.hasEnded();
  }

  String problem() {
    return problem;
  }

  void stop() {
    stopping = true;
    journal.stop();
  }

  /** Adds the handlers for one connection's calls and replies. */
  void addHandlers(ChannelPipeline pipeline) {
    boolean syncsAttributes = share.get().getFsType().equals(FileSystemKind.XFS.type()); // by wsync
    CallTracker calls = new CallTracker(writebackErrors, this::resetVerifier);
    pipeline.addLast(
        calls,
        new ReplyGate(
            syncsAttributes ? () -> CompletableFuture.completedFuture(null) : journal::commit,
            calls));
  }

  /**
   * For a sync that {@link WritebackErrors} cannot account for. The restart gives every file a new
   * write verifier, so clients resend what they have not committed.
   */
  private void resetVerifier() {
    log.warn("event=nfs_sync_unaccounted volume={} action=restart", volume);
    process.ifPresent(Process::destroyForcibly);
  }

  /** A connection that the server attributes to this client. Fails once the thread has ended. */
  CompletableFuture<Channel> connect(EventLoop loop, ShareClient client) {
    InetSocketAddress source = new InetSocketAddress(LoopbackAddresses.ofClient(client), 0);
    return CompletableFuture.completedFuture(source)
        .thenComposeAsync(
            from -> Sockets.whenConnected(Sockets.connectHere(loop, from, ADDRESS)), thread);
  }

  private void supervise() {
    if (stopping) {
      // An orderly shutdown removes the export, and clients would see errors instead of retrying.
      process.ifPresent(Process::destroyForcibly);
      if (process.filter(Process::isAlive).isEmpty()) {
        log.info("event=nfs_server_stopped volume={}", volume);
        thread.shutdown();
      }
    } else if (process.isEmpty()) {
      startIfDue();
    } else if (!process.get().isAlive()) {
      int status = process.get().exitValue();
      failed(
          status == 127
              ? "ganesha.nfsd is not installed"
              : "ganesha.nfsd exited with status " + status + "; see the log of the NFS gateway");
    } else if (!serving && isListening()) {
      problem = "";
      serving = true;
      log.info("event=nfs_server_started volume={}", volume);
    }
  }

  private static boolean isListening() {
    try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.INET)) {
      probe.socket().connect(ADDRESS, CONNECT_MILLIS);
      return true;
    } catch (IOException starting) {
      return false;
    }
  }

  private void failed(String reason) {
    if (!reason.equals(problem)) {
      log.warn("event=nfs_server_failed volume={} reason=\"{}\"", volume, reason);
    }
    process = Optional.empty();
    serving = false;
    problem = reason;
  }

  private void startIfDue() {
    if (System.nanoTime() - nextStartNanos >= 0) {
      nextStartNanos = System.nanoTime() + RESTART_INTERVAL.toNanos();
      try {
        process = Optional.of(start());
      } catch (IOException | RuntimeException failed) {
        failed("cannot start ganesha.nfsd: " + failed.getMessage());
      }
    }
  }

  private Process start() throws IOException {
    Path export = ShareLayout.export(mountPoint);
    Path recovery = ShareLayout.recovery(mountPoint, volume.value());
    if (!Files.isDirectory(export)) {
      throw new IOException("the gateway does not see the mount at " + mountPoint);
    }
    GaneshaVersion version = GaneshaVersion.installed();
    RecoveryRecords.prepare(recovery, share.get().getClientsList());
    Files.writeString(
        files.config(volume),
        GaneshaConfig.of(volume, export, recovery, share.get().getSquash(), version));
    NetworkNamespace.isolateThread();
    // The epoch is the write verifier: if it repeated, clients would not resend unstable writes.
    // Its default is the clock's second, which two nodes can share.
    String epoch = Integer.toString(EPOCHS.nextInt(1, Integer.MAX_VALUE));
    ProcessBuilder command =
        new ProcessBuilder(
            "setpriv",
            "--pdeathsig=KILL",
            "--inh-caps=-all",
            "--bounding-set=" + CAPABILITIES,
            "ganesha.nfsd",
            "-F",
            "-LSTDERR",
            "-E" + epoch,
            "-f" + files.config(volume),
            "-p" + files.pidFile(volume));
    // File handles contain the file system's UUID; a cached one may be of the device's last user.
    command.environment().put("BLKID_FILE", "/dev/null");
    command.environment().put("DBUS_SYSTEM_BUS_ADDRESS", "disabled:");
    return command.inheritIO().start();
  }
}
