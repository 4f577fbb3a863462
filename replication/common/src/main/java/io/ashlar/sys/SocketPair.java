package io.ashlar.sys;

import com.sun.jna.Native;

/** Two connected, non-blocking Unix stream sockets. The caller closes both. */
public record SocketPair(int first, int second) {
  private static final int AF_UNIX = 1;
  private static final int STREAM_NONBLOCK_CLOEXEC = 1 | 0x800 | 0x80000;
  private static final int SOL_SOCKET = 1;
  private static final int SO_SNDBUFFORCE = 32;

  /** Without CAP_NET_ADMIN the send buffers keep their default size. */
  public static SocketPair open(int sendBufferBytes) throws SyscallException {
    int[] fds = new int[2];
    if (SocketNative.socketpair(AF_UNIX, STREAM_NONBLOCK_CLOEXEC, 0, fds) != 0) {
      throw new SyscallException("socketpair", "AF_UNIX", Native.getLastError());
    }
    for (int fd : fds) {
      var _ =
          SocketNative.setsockopt(
              fd, SOL_SOCKET, SO_SNDBUFFORCE, new int[] {sendBufferBytes}, Integer.BYTES);
    }
    return new SocketPair(fds[0], fds[1]);
  }
}
