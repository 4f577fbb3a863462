package io.ashlar.keys;

import io.ashlar.keys.KeyException.Kind;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps static Vault tokens alive: a volume needs its token again at the next failover, which may
 * be months away. One virtual thread per token, so a slow Vault delays no other. Thread-safe.
 */
final class VaultRenewal implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(VaultRenewal.class);
  private static final int TOKENS_MAX = 1024;
  private static final long INTERVAL_SECONDS_MAX = 3600;
  private static final long RETRY_SECONDS = 30;

  private record Token(VaultClient vault, String value) {}

  /** The least recently seen first. */
  private final LinkedHashMap<Token, Thread> renewers = new LinkedHashMap<>();

  private boolean closed;

  synchronized void track(VaultClient vault, String value) {
    if (closed) {
      return;
    }
    Token token = new Token(vault, value);
    Thread renewer = renewers.get(token);
    if (renewer == null || !renewer.isAlive()) {
      renewer = Thread.ofVirtual().name("vault-renewal").start(() -> renewUntilRefused(token));
    }
    renewers.putLast(token, renewer);
    if (renewers.size() > TOKENS_MAX) {
      renewers.pollFirstEntry().getValue().interrupt();
    }
  }

  private static void renewUntilRefused(Token token) {
    long ttl = 0;
    long interval = RETRY_SECONDS;
    while (true) {
      try {
        ttl = renew(token, ttl);
        interval = Math.clamp(ttl / 3, 1, INTERVAL_SECONDS_MAX);
      } catch (KeyException failed) {
        LOG.warn(
            "event=vault_token_not_renewed vault={} reason=\"{}\"",
            token.vault().root(),
            failed.getMessage());
        if (failed.kind() != Kind.UNREACHABLE) {
          return;
        }
        interval = Math.min(interval, RETRY_SECONDS);
      }
      try {
        Thread.sleep(Duration.ofSeconds(interval));
      } catch (InterruptedException stopped) {
        return;
      }
    }
  }

  /** Returns the new TTL in seconds. One that shrinks is capped by the token's maximum. */
  private static long renew(Token token, long previousTtl) {
    long ttl =
        token
            .vault()
            .post(
                "auth/token/renew-self",
                Optional.of(token.value()),
                Map.of(),
                "/auth/lease_duration")
            .asLong();
    if (ttl < previousTtl) {
      LOG.warn(
          "event=vault_token_expiring vault={} seconds={}: it cannot be renewed past its maximum"
              + " TTL; use a periodic token or vault-role",
          token.vault().root(),
          ttl);
    }
    return ttl;
  }

  @Override
  public synchronized void close() {
    closed = true;
    renewers.values().forEach(Thread::interrupt);
    renewers.clear();
  }
}
