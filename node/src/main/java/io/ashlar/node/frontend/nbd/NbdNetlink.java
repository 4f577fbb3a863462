package io.ashlar.node.frontend.nbd;

import io.ashlar.node.frontend.DeviceSpec;
import io.ashlar.sys.GenericNetlink;
import io.ashlar.sys.NetlinkAttributes;
import java.io.IOException;
import java.time.Duration;

/** The commands of linux/nbd-netlink.h. */
final class NbdNetlink {
  private static final int CONNECT = 1;
  private static final int DISCONNECT = 2;
  private static final int RECONFIGURE = 3;

  private static final int INDEX = 1;
  private static final int SIZE_BYTES = 2;
  private static final int BLOCK_SIZE_BYTES = 3;
  private static final int TIMEOUT = 4;
  private static final int SERVER_FLAGS = 5;
  private static final int CLIENT_FLAGS = 6;
  private static final int SOCKETS = 7;
  private static final int DEAD_CONN_TIMEOUT = 8;
  private static final int BACKEND_IDENTIFIER = 10;
  private static final int SOCK_ITEM = 1;
  private static final int SOCK_FD = 1;

  private static final int DESTROY_ON_DISCONNECT = 1;

  /** The driver has no value for "wait forever". */
  private static final long RECONNECT_SECONDS = Duration.ofDays(3650).toSeconds();

  /** How long a request waits during a resize, first for its reply and then for a reconnect. */
  static final Duration RESIZE_TIMEOUT = Duration.ofSeconds(30);

  private NbdNetlink() {}

  static GenericNetlink family() throws IOException {
    return GenericNetlink.family("nbd");
  }

  /** Whether the driver stores a device's backend identifier, as it does from Linux 5.14. */
  static boolean storesBackend() throws IOException {
    return family().hasAttribute(BACKEND_IDENTIFIER);
  }

  /**
   * Only with one socket and no timeout does the driver let a slow request wait, and still resend a
   * request whose socket was replaced (nbd_xmit_timeout).
   */
  static void connect(int index, String backend, DeviceSpec spec, long sizeBytes, int socket)
      throws IOException {
    family()
        .request(
            CONNECT,
            withoutTimeouts(device(index, backend))
                .u64(SIZE_BYTES, sizeBytes)
                .u64(BLOCK_SIZE_BYTES, spec.sectorBytes())
                .u64(SERVER_FLAGS, Nbd.transmissionFlags(spec.readOnly(), false))
                .u64(CLIENT_FLAGS, DESTROY_ON_DISCONNECT)
                .nested(SOCKETS, sockets(socket)));
  }

  /** Sizes a device that was connected empty, and so has no requests. */
  static void setInitialSize(int index, String backend, long sizeBytes) throws IOException {
    family().request(RECONFIGURE, device(index, backend).u64(SIZE_BYTES, sizeBytes));
  }

  /** Succeeds but drops the socket if the driver has not noticed yet that the old one is dead. */
  static void reconnect(int index, String backend, int socket) throws IOException {
    family().request(RECONFIGURE, device(index, backend).nested(SOCKETS, sockets(socket)));
  }

  /**
   * From Linux 6.9 this waits for all requests in flight, while holding the lock that a reconnect
   * needs. If the daemon died then, they would never complete. So for the duration of the resize
   * requests can time out and fail. The driver applies the size before the timeouts.
   */
  static void resize(int index, String backend, long sizeBytes) throws IOException {
    GenericNetlink nbd = family();
    long seconds = RESIZE_TIMEOUT.toSeconds();
    nbd.request(
        RECONFIGURE, device(index, backend).u64(TIMEOUT, seconds).u64(DEAD_CONN_TIMEOUT, seconds));
    // A half-transferred request times out only if our end of the socket closes.
    nbd.requestDetached(
        RECONFIGURE, withoutTimeouts(device(index, backend)).u64(SIZE_BYTES, sizeBytes));
  }

  /** Lets requests wait indefinitely again. The driver also resets the request timer to 30 s. */
  static void removeTimeouts(int index, String backend) throws IOException {
    family().request(RECONFIGURE, withoutTimeouts(device(index, backend)));
  }

  private static NetlinkAttributes withoutTimeouts(NetlinkAttributes device) {
    return device.u64(TIMEOUT, 0).u64(DEAD_CONN_TIMEOUT, RECONNECT_SECONDS);
  }

  /** Fails all requests. The device disappears with its last close. */
  static void disconnect(int index) throws IOException {
    family().request(DISCONNECT, new NetlinkAttributes().u32(INDEX, index));
  }

  private static NetlinkAttributes device(int index, String backend) {
    return new NetlinkAttributes().u32(INDEX, index).string(BACKEND_IDENTIFIER, backend);
  }

  private static NetlinkAttributes sockets(int socket) {
    return new NetlinkAttributes().nested(SOCK_ITEM, new NetlinkAttributes().u32(SOCK_FD, socket));
  }
}
