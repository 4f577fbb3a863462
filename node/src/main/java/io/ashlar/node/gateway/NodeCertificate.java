package io.ashlar.node.gateway;

import io.ashlar.tls.Pem;
import io.ashlar.tls.Tls;
import io.ashlar.tls.TlsIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;

/** The node's TLS identity, from the file that the node daemon keeps and renews. */
final class NodeCertificate {
  private final Path file;
  private final Path authorities;
  private final Tls tls;
  private String loaded;

  NodeCertificate(Path stateDir, Path authorities) throws IOException {
    this.file = stateDir.resolve("tls.pem");
    this.authorities = authorities;
    this.loaded = Files.readString(file);
    this.tls = new Tls(parse(loaded));
  }

  Tls tls() {
    return tls;
  }

  void reloadIfRenewed() throws IOException {
    String text = Files.readString(file);
    if (!text.equals(loaded)) {
      tls.replace(parse(text));
      loaded = text;
    }
  }

  private TlsIdentity parse(String text) throws IOException {
    int key = Math.max(0, text.indexOf(Pem.KEY_BEGIN));
    try {
      return new TlsIdentity(
          Optional.of(Pem.key(text.substring(key))),
          Pem.certificates(text.substring(0, key)),
          Pem.certificates(Files.readString(authorities)));
    } catch (GeneralSecurityException invalid) {
      throw new IOException(
          "cannot load " + file + " with " + authorities + ": " + invalid.getMessage(), invalid);
    }
  }
}
