package io.ashlar.protocol.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.Version;
import io.ashlar.wire.Message.Sealed;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MemberHealthTest {
  private final MemberHealth health = new MemberHealth();

  @Test
  void aReplicaThatLacksItsOwnWatermarkIsTrustedOnceItIsMarkedClean() {
    health.applied(Version.of(1, 5));
    promise(false, Version.of(1, 9));
    assertThat(health.isTrusted()).isFalse();

    health.markedClean();
    health.mustHold(health.watermark()); // the takeover examines it before its next promise
    promise(true, Version.of(2, 0));

    assertThat(health.isTrusted()).isTrue();
  }

  private void promise(boolean clean, long watermark) {
    health.promised(new Sealed(1, 2, 1, clean, true, 0, watermark, Version.NONE, 0, List.of()));
    health.mustHold(health.watermark());
  }
}
