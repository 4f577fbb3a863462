package io.ashlar.node.gateway;

import io.ashlar.control.v1.ShareClient;
import io.ashlar.model.VolumeId;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** The addresses in 127.0.0.0/8 that stand for volumes and for clients. Pure. */
public final class LoopbackAddresses {
  /** Privileged, so that no user can take it, and below the ports that NFS clients bind. */
  public static final int MOUNT_PORT = 649;

  static final String WRITERS = "127.64.0.0/10";
  static final String READERS = "127.128.0.0/10";

  private LoopbackAddresses() {}

  /** The address at which a node mounts a volume. */
  public static String ofVolume(VolumeId volume, Set<String> taken) {
    return Stream.iterate(volume.value(), name -> name + "+")
        .map(name -> hashed(64, name))
        .filter(address -> !taken.contains(address))
        .findFirst()
        .orElseThrow();
  }

  /**
   * The source address that Ganesha sees. It is part of the client's recovery record, so it must be
   * the same on every server and in every release.
   */
  static String ofClient(ShareClient client) {
    return hashed(client.getReadOnly() ? 128 : 64, client.getNode());
  }

  private static String hashed(int secondOctet, String name) {
    CRC32 crc = new CRC32();
    crc.update(name.getBytes(StandardCharsets.UTF_8));
    long hash = crc.getValue();
    return "127."
        + (secondOctet + ((hash >> 16) & 63))
        + "."
        + ((hash >> 8) & 255)
        + "."
        + (hash & 255);
  }
}
