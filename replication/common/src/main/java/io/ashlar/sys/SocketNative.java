package io.ashlar.sys;

import com.sun.jna.Native;

/** The socket calls of the C library. */
final class SocketNative {
  static {
    Native.register(SocketNative.class, "c");
  }

  private SocketNative() {}

  static native int socket(int domain, int type, int protocol);

  static native int bind(int fd, long address, int lengthBytes);

  static native int listen(int fd, int backlog);

  static native int connect(int fd, long address, int lengthBytes);

  static native int accept4(int fd, long address, long lengthBytes, int flags);

  static native long sendmsg(int fd, long message, int flags);

  static native long recvmsg(int fd, long message, int flags);

  static native int shutdown(int fd, int how);

  static native int socketpair(int domain, int type, int protocol, int[] fds);

  static native int setsockopt(int fd, int level, int name, int[] value, int lengthBytes);

  static native long send(int fd, byte[] data, long lengthBytes, int flags);

  static native long recv(int fd, byte[] data, long lengthBytes, int flags);
}
