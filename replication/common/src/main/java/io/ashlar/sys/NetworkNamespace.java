package io.ashlar.sys;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;

/** Network isolation for one platform thread, its sockets and its child processes. */
public final class NetworkNamespace {
  private static final int CLONE_NEWNET = 0x40000000;
  private static final int AF_INET = 2;
  private static final int SOCK_DGRAM = 2;
  private static final long SIOCSIFFLAGS = 0x8914;
  private static final short IFF_UP = 1;
  private static final int IFREQ_BYTES = 40;
  private static final int IFREQ_FLAGS_OFFSET = 16;

  private NetworkNamespace() {}

  /** Moves the calling thread for good into a new namespace that has only a loopback device. */
  public static void isolateThread() throws IOException {
    call("unshare", FunctionDescriptor.of(JAVA_INT, JAVA_INT), CLONE_NEWNET);
    int socket =
        call(
            "socket",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
            AF_INET,
            SOCK_DGRAM,
            0);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment request = arena.allocate(IFREQ_BYTES, Long.BYTES);
      request.setString(0, "lo");
      request.set(JAVA_SHORT, IFREQ_FLAGS_OFFSET, IFF_UP);
      call(
          "ioctl",
          FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS),
          socket,
          SIOCSIFFLAGS,
          request);
    } finally {
      call("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT), socket);
    }
  }

  @SuppressWarnings("restricted")
  private static int call(String name, FunctionDescriptor signature, Object... arguments)
      throws IOException {
    Linker linker = Linker.nativeLinker();
    int result;
    try {
      result =
          (int)
              linker
                  .downcallHandle(linker.defaultLookup().findOrThrow(name), signature)
                  .invokeWithArguments(arguments);
    } catch (Throwable unexpected) {
      throw new IllegalStateException("cannot call " + name, unexpected);
    }
    if (result < 0) {
      throw new IOException(
          "cannot create a network namespace: "
              + name
              + " failed; it needs CAP_SYS_ADMIN and CAP_NET_ADMIN");
    }
    return result;
  }
}
