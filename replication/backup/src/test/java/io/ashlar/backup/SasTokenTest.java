package io.ashlar.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SasTokenTest {
  private static final String TOKEN =
      "sv=2022-11-02&se=2026-03-31T00%3A00%3A00Z&sp=rwdl&sig=c2VjcmV0%3D";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "%s",
        "?%s",
        "https://account.example/backups?%s",
        "BlobEndpoint=https://account.example/;SharedAccessSignature=%s;Other=1"
      })
  void everyFormGivesTheToken(String form) {
    assertThat(new SasToken(form.formatted(TOKEN)).query()).isEqualTo(TOKEN);
  }

  @ParameterizedTest
  @CsvSource({
    "sr=c, 2026-03-24T00:00:00Z",
    "st=2025-01-01, 2026-03-24T00:00:00Z",
    "st=2026-03-30T23:00Z, 2026-03-30T23:45:00Z",
    "skt=2026-03-01&ske=2026-03-05, 2026-03-04T00:00:00Z"
  })
  void theWarningFollowsTheLifetime(String fields, Instant expected) {
    assertThat(new SasToken(TOKEN + "&" + fields).warningTime()).contains(expected);
  }

  @Test
  void aMangledTokenNeverFailsOrRevealsItsSignature() {
    Random random = new Random(1);
    for (int round = 0; round < 2000; round++) {
      StringBuilder text = new StringBuilder(TOKEN);
      random
          .ints(3, 0, TOKEN.length())
          .forEach(at -> text.setCharAt(at, "%&=?;T9-".charAt(random.nextInt(8))));
      SasToken token = new SasToken(text.toString());
      assertThat(token.warningTime().isPresent()).isEqualTo(token.expiry().isPresent());
      assertThat(token.invalidityAt(Instant.MAX).orElse("")).doesNotContain("c2Vj");
    }
  }
}
