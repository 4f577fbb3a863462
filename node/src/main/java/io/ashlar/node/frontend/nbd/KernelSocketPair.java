package io.ashlar.node.frontend.nbd;

import io.ashlar.sys.SocketPair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a socket pair for the NBD driver. The driver often sends a request on the thread that
 * submitted it, and SELinux then checks that process's access to the socket. A confined pod has
 * none, and the driver drops the connection. SELinux exempts sockets with the kernel's own label.
 */
final class KernelSocketPair {
  private static final Logger LOG = LoggerFactory.getLogger(KernelSocketPair.class);

  /** Exists if the kernel runs SELinux. In a container nothing may be mounted on it. */
  private static final Path SELINUX = Path.of("/sys/fs/selinux");

  private static final Path NEW_SOCKET_LABEL = Path.of("/proc/thread-self/attr/sockcreate");
  private static final String USUAL_KERNEL_LABEL = "system_u:system_r:kernel_t:s0";

  private KernelSocketPair() {}

  static SocketPair open(int sendBufferBytes) throws IOException {
    Optional<SocketPair> labelled =
        Files.isDirectory(SELINUX)
            // The label applies to all later sockets of a thread, so this one opens no others.
            ? CompletableFuture.supplyAsync(
                    () -> openLabelled(sendBufferBytes),
                    task -> Thread.ofPlatform().name("nbd-socket").daemon().start(task))
                .join()
            : Optional.empty();
    return labelled.isPresent() ? labelled.get() : SocketPair.open(sendBufferBytes);
  }

  private static Optional<SocketPair> openLabelled(int sendBufferBytes) {
    try {
      Path label = SELINUX.resolve("initial_contexts/kernel");
      Files.writeString(
          NEW_SOCKET_LABEL, Files.exists(label) ? Files.readString(label) : USUAL_KERNEL_LABEL);
      return Optional.of(SocketPair.open(sendBufferBytes));
    } catch (IOException refused) {
      LOG.warn(
          "event=nbd_socket_not_labelled reason=\"{}\": if SELinux denies pods the socket, their"
              + " I/O stalls. Let the node daemon create sockets of the type kernel_t, or use the"
              + " front-end fuse.",
          refused.toString());
      return Optional.empty();
    }
  }
}
