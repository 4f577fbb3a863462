package io.ashlar.controller.platform.access;

import java.util.Optional;

/** Resolves tokens to users. Thread-safe; may block. */
public interface Authenticator {
  /** Empty for an unknown or expired token. */
  Optional<Caller> authenticate(String token);

  /** Revokes the token if it belongs to a session; other tokens stay valid. */
  default void signOut(String token) {}
}
