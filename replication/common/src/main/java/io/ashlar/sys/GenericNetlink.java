package io.ashlar.sys;

import com.sun.jna.Native;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/**
 * A generic netlink family of the kernel. The kernel runs each request on the calling thread.
 *
 * <pre>
 * nlmsghdr, 16 bytes: 0 length, 4 type (u16), 6 flags (u16), 8 sequence, 12 port
 * then genlmsghdr (command u8, version u8, padding) and attributes, or an acknowledgement's -errno
 * </pre>
 */
public final class GenericNetlink {
  private static final int AF_NETLINK = 16;
  private static final int RAW_CLOEXEC = 3 | 0x80000;
  private static final int NETLINK_GENERIC = 16;
  private static final short REQUEST_WITH_ACK = 1 | 4;
  private static final short ACKNOWLEDGEMENT = 2;
  private static final byte VERSION = 1;
  private static final int BODY_OFFSET = 16;
  private static final int ATTRIBUTES_OFFSET = 20;
  private static final int RESPONSE_BYTES_MAX = 8192;

  private static final short CONTROL_FAMILY = 16;
  private static final int GET_FAMILY = 3;
  private static final int FAMILY_ID = 1;
  private static final int FAMILY_NAME = 2;
  private static final int FAMILY_LAST_ATTRIBUTE = 5;

  /** The same number on every architecture. */
  private static final long CLOSE_RANGE = 436;

  private static final long CLOSE_RANGE_UNSHARE = 2;
  private static final int FIRST_DESCRIPTOR = 3;
  private static final long LAST_DESCRIPTOR = 0xffffffffL;

  private final String name;
  private final short id;
  private final int lastAttribute;

  private GenericNetlink(String name, short id, int lastAttribute) {
    this.lastAttribute = lastAttribute;
    this.name = name;
    this.id = id;
  }

  /**
   * Looks a family up.
   *
   * @throws SyscallException ENOENT if it does not exist in this network namespace
   */
  public static GenericNetlink family(String name) throws IOException {
    byte[] response =
        new GenericNetlink(name, CONTROL_FAMILY, 0)
            .exchange(
                GET_FAMILY,
                new NetlinkAttributes().string(FAMILY_NAME, name),
                GenericNetlink::send);
    int lastAttribute =
        NetlinkAttributes.find(response, FAMILY_LAST_ATTRIBUTE).map(ByteBuffer::getInt).orElse(0);
    return NetlinkAttributes.find(response, FAMILY_ID)
        .map(id -> new GenericNetlink(name, id.getShort(), lastAttribute))
        .orElseThrow(() -> new IOException("netlink family " + name + " has no id"));
  }

  /** Whether this kernel's family has the attribute. It may silently ignore others. */
  public boolean hasAttribute(int type) {
    return type <= lastAttribute;
  }

  /** Whether the kernel has close_range(2), which {@link #requestDetached} needs. */
  public static boolean canDetach() {
    return Syscalls.call(CLOSE_RANGE, LAST_DESCRIPTOR, LAST_DESCRIPTOR, 0, 0, 0) == 0;
  }

  /** Runs a command and waits for its acknowledgement. */
  public void request(int command, NetlinkAttributes attributes) throws SyscallException {
    var _ = exchange(command, attributes, GenericNetlink::send);
  }

  /**
   * As {@link #request}, for a command that may wait uninterruptibly. A thread without the
   * process's other descriptors sends it, so a kill closes those even while the command waits.
   */
  public void requestDetached(int command, NetlinkAttributes attributes) throws SyscallException {
    var _ = exchange(command, attributes, GenericNetlink::sendDetached);
  }

  private interface Sender {
    /** Returns 0 or an errno. */
    int send(int fd, byte[] request);
  }

  private static int send(int fd, byte[] request) {
    return SocketNative.send(fd, request, request.length, 0) < 0 ? Native.getLastError() : 0;
  }

  private static int sendDetached(int fd, byte[] request) {
    return CompletableFuture.supplyAsync(
            () -> {
              // From here on this thread must not load a class from a jar.
              long result =
                  Syscalls.call(CLOSE_RANGE, fd + 1, LAST_DESCRIPTOR, CLOSE_RANGE_UNSHARE, 0, 0);
              if (result == 0 && fd > FIRST_DESCRIPTOR) {
                result = Syscalls.call(CLOSE_RANGE, FIRST_DESCRIPTOR, fd - 1, 0, 0, 0);
              }
              return result < 0 ? (int) -result : send(fd, request);
            },
            task -> Thread.ofPlatform().name("netlink").daemon().start(task))
        .join();
  }

  private byte[] exchange(int command, NetlinkAttributes attributes, Sender sender)
      throws SyscallException {
    byte[] body = attributes.bytes();
    ByteBuffer request = ByteBuffer.allocate(ATTRIBUTES_OFFSET + body.length);
    request.order(ByteOrder.nativeOrder());
    request.putInt(request.capacity()).putShort(id).putShort(REQUEST_WITH_ACK);
    request.position(BODY_OFFSET).put((byte) command).put(VERSION).put(ATTRIBUTES_OFFSET, body);
    int fd = SocketNative.socket(AF_NETLINK, RAW_CLOEXEC, NETLINK_GENERIC);
    if (fd < 0) {
      throw new SyscallException("socket", "AF_NETLINK", Native.getLastError());
    }
    try {
      int errno = sender.send(fd, request.array());
      if (errno != 0) {
        throw failure(command, errno);
      }
      return receive(fd, command);
    } finally {
      LibC.close(fd);
    }
  }

  private byte[] receive(int fd, int command) throws SyscallException {
    ByteBuffer message = ByteBuffer.allocate(RESPONSE_BYTES_MAX);
    message.order(ByteOrder.nativeOrder());
    byte[] response = {};
    while (true) {
      int length = (int) SocketNative.recv(fd, message.array(), message.capacity(), 0);
      int errno = Native.getLastError();
      if (length < 0) {
        if (errno != Errno.EINTR) {
          throw failure(command, errno);
        }
      } else if (message.getShort(Integer.BYTES) != ACKNOWLEDGEMENT) {
        response = Arrays.copyOfRange(message.array(), ATTRIBUTES_OFFSET, length);
      } else if (message.getInt(BODY_OFFSET) == 0) {
        return response;
      } else {
        throw failure(command, -message.getInt(BODY_OFFSET));
      }
    }
  }

  private SyscallException failure(int command, int errno) {
    return new SyscallException("netlink", name + " command " + command, errno);
  }
}
