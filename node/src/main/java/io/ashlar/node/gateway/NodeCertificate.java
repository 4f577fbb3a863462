package io.ashlar.node.gateway;

import io.ashlar.node.trust.NodeTrust;
import io.ashlar.tls.Pem;
import io.ashlar.tls.Tls;
import io.ashlar.tls.TlsIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;

/** The node's TLS identity, from the file that the node daemon keeps and renews. */
final class NodeCertificate {
  private final Path stateDir;
  private final Path authorities;
  private final Tls tls;
  private List<Object> loaded;

  NodeCertificate(Path stateDir, Path authorities) throws IOException {
    this.stateDir = stateDir;
    this.authorities = authorities;
    this.loaded = versions();
    NodeTrust trust = NodeTrust.read(stateDir, authorities);
    this.tls = new Tls(identity(trust));
    tls.revoke(trust.revocations());
  }

  Tls tls() {
    return tls;
  }

  void reloadIfRenewed() throws IOException {
    List<Object> now = versions();
    if (!now.equals(loaded)) {
      NodeTrust trust = NodeTrust.read(stateDir, authorities);
      tls.replace(identity(trust));
      tls.revoke(trust.revocations());
      loaded = now;
    }
  }

  /** Differs whenever the daemon has replaced one of its two files. */
  private List<Object> versions() throws IOException {
    Path trust = stateDir.resolve(NodeTrust.FILE);
    return List.of(
        Files.readString(file()), Files.exists(trust) ? Files.getLastModifiedTime(trust) : "");
  }

  private Path file() {
    return stateDir.resolve("tls.pem");
  }

  private TlsIdentity identity(NodeTrust trust) throws IOException {
    String text = Files.readString(file());
    int key = Math.max(0, text.indexOf(Pem.KEY_BEGIN));
    try {
      return new TlsIdentity(
          Optional.of(Pem.key(text.substring(key))),
          Pem.certificates(text.substring(0, key)),
          trust.authorities());
    } catch (GeneralSecurityException invalid) {
      throw new IOException("cannot load " + file() + ": " + invalid.getMessage(), invalid);
    }
  }
}
