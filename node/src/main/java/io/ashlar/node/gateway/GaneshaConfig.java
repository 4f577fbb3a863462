package io.ashlar.node.gateway;

import io.ashlar.model.VolumeId;
import java.nio.file.Path;

/** The configuration of one volume's server. It names no client, so it is never reloaded. Pure. */
final class GaneshaConfig {
  static final int PORT = 2049;

  /** The server owner and scope tell clients that a server on another node is the same one. */
  @SuppressWarnings("InlineFormatString")
  private static final String TEMPLATE =
      """
      NFS_CORE_PARAM {
        Protocols = 4; NFS_Port = %1$s; Clustered = false;
        Enable_UDP = false; Enable_NLM = false; Enable_RQUOTA = false; Enable_NFS_Stats = false;%8$s }
      NFS_KRB5 { Active_krb5 = false; }
      NFSV4 {
        Minor_Versions = 0, 1; Lease_Lifetime = 30; Grace_Period = 30;
        Server_Owner = "%2$s"; Server_Scope = "%2$s";
        RecoveryBackend = fs; RecoveryRoot = "%3$s";
        UseGetpwnam = true; Only_Numeric_Owners = true;
      }
      MDCACHE { Entries_HWMark = 20000; Chunks_HWMark = 1000; }
      EXPORT {
        Export_Id = 1; Filesystem_Id = 1.1; Path = "%4$s"; Pseudo = "/%2$s";
        Protocols = 4; Transports = TCP; SecType = sys; Access_Type = None;
        Squash = %5$s; Anonymous_Uid = 65534; Anonymous_Gid = 65534;
        FSAL { Name = VFS; }
        CLIENT { Clients = %6$s; Protocols = 4; Access_Type = RW; }
        CLIENT { Clients = %7$s; Protocols = 4; Access_Type = RO; }
      }
      LOG { COMPONENTS { DBUS = FATAL; NFS_CB = FATAL; } }
      """;

  private GaneshaConfig() {}

  static String of(
      VolumeId volume, Path export, Path recovery, String squash, GaneshaVersion version) {
    return TEMPLATE.formatted(
        PORT,
        volume,
        recovery,
        export,
        squash.equals("rootuid") ? "rootid" : squash,
        LoopbackAddresses.WRITERS,
        LoopbackAddresses.READERS,
        version.setsIoFlusher() ? " Allow_Set_Io_Flusher_Fail = true;" : "");
  }
}
