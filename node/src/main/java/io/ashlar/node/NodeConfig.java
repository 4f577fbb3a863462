package io.ashlar.node;

import static io.ashlar.model.Invariants.require;

import io.ashlar.control.HostPort;
import io.ashlar.csi.server.CsiEndpoint;
import io.ashlar.model.NodeId;
import io.ashlar.network.NetworkSelector;
import io.ashlar.node.frontend.FrontEndKind;
import io.ashlar.node.kubelet.RegistrationOptions;
import io.ashlar.node.loop.Scheduling;
import io.ashlar.node.pool.DiskSettings;
import io.ashlar.protocol.Timing;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Configuration of the node daemon, parsed once.
 *
 * @param controllers where to find one; it tells where the others are
 * @param tls none: daemons talk in plain text
 * @param deviceDir where volumes appear as block devices
 * @param holderSocket of the device holder, which keeps devices alive over our restarts
 * @param writeBackMemory file in a tmpfs for writes that the disks do not have yet
 * @param adminSocket for operators on this machine
 * @param nbdListen also serve NBD on this address, to whoever can reach it
 * @param tag marks loop devices as this installation's
 * @param timing how soon a member or coordinator that is silent counts as gone
 * @param kubelet how to register with it; without, somebody else does, or there is none
 * @param keyFile wrapping keys of encrypted volumes, for calls that bring no secrets
 * @param vaultLoginDir settings and token for Vault's Kubernetes auth method
 * @param frontEnd for new devices; empty selects it automatically
 * @param storageNetwork replaces the host of {@code replicationListen}
 * @param poolClaims where holder pods announce pool claims, if the node takes any
 * @param backupScratchBytes of {@code stateDir}, in which backups may sort blocks
 * @param formatRandomDevices the filter also takes devices that hold only random bytes
 */
public record NodeConfig(
    NodeId node,
    Path stateDir,
    DiskSettings disks,
    List<HostPort> controllers,
    Optional<TlsFiles> tls,
    HostPort agentListen,
    HostPort replicationListen,
    HostPort httpListen,
    CsiEndpoint csiEndpoint,
    Path deviceDir,
    Path holderSocket,
    Path writeBackMemory,
    CsiEndpoint adminSocket,
    Path nbdSocket,
    Optional<HostPort> nbdListen,
    String tag,
    Map<String, String> topology,
    int maxVolumes,
    Timing timing,
    Optional<RegistrationOptions> kubelet,
    Optional<Path> keyFile,
    Optional<Path> vaultLoginDir,
    Optional<FrontEndKind> frontEnd,
    Scheduling scheduling,
    Optional<NetworkSelector> storageNetwork,
    Optional<Path> poolClaims,
    long backupScratchBytes,
    boolean formatRandomDevices) {

  /**
   * What it takes to get a certificate.
   *
   * @param authorities certificates to believe
   * @param token that proves to be this node
   */
  public record TlsFiles(Path authorities, Path token) {}

  public NodeConfig {
    controllers = List.copyOf(controllers);
    topology = Map.copyOf(topology);
    require(!controllers.isEmpty(), "--controller: want at least one address");
    require(maxVolumes >= 0, "--max-volumes %s is negative", maxVolumes);
    require(tag.matches("[A-Za-z0-9-]{1,16}"), "--tag '%s': want 1 to 16 of [A-Za-z0-9-]", tag);
  }
}
