package io.ashlar.control.network;

import io.ashlar.control.HostPort;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;

/**
 * Notices that a listen address is not this machine's. The kubelet fixes a container's arguments at
 * its start, and may still give it the node's previous address, so only a new container helps.
 */
public final class ListenAddress {
  /** The number of EADDRNOTAVAIL. The launcher does not restart a daemon that exits with it. */
  public static final int EXIT_CODE = 99;

  private ListenAddress() {}

  /** False if that cannot be told. */
  public static boolean isForeign(HostPort listen) {
    InetAddress address = listen.address().getAddress();
    if (address == null || address.isAnyLocalAddress() || address.isLoopbackAddress()) {
      return false;
    }
    try {
      return NetworkInterface.getByInetAddress(address) == null;
    } catch (SocketException unknown) {
      return false;
    }
  }

  public static String explain(HostPort listen) {
    return "this machine does not have the address of %s. On Kubernetes the container restarts with the node's current address; elsewhere, correct the listen flags"
        .formatted(listen);
  }
}
