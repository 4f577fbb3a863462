package io.ashlar.controller.directory.trust;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.state.RecordCodec;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class RejoinTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_000_000);

  @Test
  void aNodeIsExcludedFromItsRevocationUntilItUsesALaterCertificate() {
    Revocations revoked = Revocations.NONE.with("a", false, NOW).with("b", true, NOW);
    long time = revoked.of("a").certificates();
    assertThat(revoked.withRejoined("a", time).excluded()).containsOnlyKeys("a");

    Revocations rejoined = revoked.withRejoined("a", time + 1);
    assertThat(rejoined.with("a", true, NOW).excluded()).isEmpty();
    assertThat(rejoined.with("a", false, NOW).excluded()).containsOnlyKeys("a");

    RecordCodec<Revocations> codec = new RecordCodec<>(Revocations.class);
    assertThat(codec.write(revoked)).doesNotContain("rejoined");
    assertThat(codec.read(codec.write(rejoined))).isEqualTo(rejoined);
  }
}
