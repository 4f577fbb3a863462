package io.ashlar.controller.directory.trust;

import io.ashlar.controller.directory.NodeTokens;
import io.ashlar.controller.directory.Trust;
import io.ashlar.controller.state.RefusedException;

/** Where the controllers keep the authorities, and what checks the nodes' tokens. Blocks. */
public interface TrustStore {
  /** A consistent read. */
  Authorities read();

  /** Does nothing unless the stored generation is the one before. */
  void advanceTo(Authorities next);

  NodeTokens tokens();

  /** One that cannot be rotated. */
  static TrustStore fixed(Trust trust) {
    return new TrustStore() {
      @Override
      public Authorities read() {
        return Authorities.of(trust.authority());
      }

      @Override
      public void advanceTo(Authorities next) {
        throw new RefusedException(
            RefusedException.Kind.WRONG_STATE, "this controller's authority is fixed");
      }

      @Override
      public NodeTokens tokens() {
        return trust.tokens();
      }
    };
  }
}
