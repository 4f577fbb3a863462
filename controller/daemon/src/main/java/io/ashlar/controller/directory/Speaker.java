package io.ashlar.controller.directory;

import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.grpc.PeerCheck;
import io.ashlar.model.NodeId;
import io.ashlar.tls.TlsNames;

/** Where daemons talk TLS, a node speaks for itself and for nobody else. */
final class Speaker {
  private Speaker() {}

  /** For calls that must not be served in plain text, where {@link #requireIs} checks nothing. */
  static void requireAuthenticated() {
    if (PeerCheck.caller().isEmpty()) {
      throw new RefusedException(Kind.FORBIDDEN, "this request needs a node's TLS certificate");
    }
  }

  /**
   * To be called in the call's thread.
   *
   * @throws RefusedException FORBIDDEN if the caller's certificate is another node's
   */
  static void requireIs(NodeId node) {
    PeerCheck.caller()
        .filter(caller -> !caller.equals(TlsNames.node(node.value())))
        .ifPresent(caller -> {
          throw new RefusedException(
              Kind.FORBIDDEN, "%s speaks for node %s: it may not", caller, node);
        });
  }
}
