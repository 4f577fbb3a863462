package io.ashlar.network;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * An address of this machine.
 *
 * @param stable false for one that may soon change or move: temporary, deprecated, or without a
 *     subnet, as virtual addresses of load balancers are
 */
public record LocalAddress(String device, InetAddress address, int mtu, boolean stable) {
  // IFA_F_* of linux/if_addr.h.
  private static final int TEMPORARY_OR_DEPRECATED = 0x01 | 0x20;
  private static final int DUPLICATE_OR_TENTATIVE = 0x08 | 0x40;

  /** Those that can be bound and routed to. Also of interfaces whose link is down. */
  public static List<LocalAddress> all() throws IOException {
    Map<String, Integer> flags = ipv6Flags();
    List<LocalAddress> all = new ArrayList<>();
    for (NetworkInterface device : NetworkInterface.networkInterfaces().toList()) {
      for (InterfaceAddress assigned : device.getInterfaceAddresses()) {
        byte[] bytes = assigned.getAddress().getAddress();
        InetAddress address = InetAddress.getByAddress(bytes); // without an IPv6 scope
        int state = flags.getOrDefault(HexFormat.of().formatHex(bytes), 0);
        boolean needsScope = address instanceof Inet6Address && address.isLinkLocalAddress();
        if (!needsScope && (state & DUPLICATE_OR_TENTATIVE) == 0) {
          boolean stable =
              (state & TEMPORARY_OR_DEPRECATED) == 0
                  && assigned.getNetworkPrefixLength() < bytes.length * Byte.SIZE;
          all.add(new LocalAddress(device.getName(), address, mtu(device), stable));
        }
      }
    }
    return all;
  }

  /** 0 if the interface has just gone, as those of pods do. */
  private static int mtu(NetworkInterface device) {
    try {
      return device.getMTU();
    } catch (IOException gone) {
      return 0;
    }
  }

  /** By address in hex. */
  private static Map<String, Integer> ipv6Flags() throws IOException {
    Map<String, Integer> flags = new HashMap<>();
    try {
      for (String line :
          Files.readAllLines(Path.of("/proc/net/if_inet6"), StandardCharsets.ISO_8859_1)) {
        String[] fields = line.split(" +", -1);
        flags.put(fields[0], Integer.parseInt(fields[4], 16));
      }
      return flags;
    } catch (NoSuchFileException noIpv6) {
      return new HashMap<>();
    }
  }

  /** The address in its canonical spelling. */
  public String host() {
    return NetUtil.toAddressString(address);
  }
}
