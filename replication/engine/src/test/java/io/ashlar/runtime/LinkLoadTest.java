package io.ashlar.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.wire.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LinkLoadTest {
  private final LinkLoad load = new LinkLoad(16);

  private void read(int depth, int blocks) {
    for (int request = 1; request <= 100; request++) {
      load.sent(new Message.Read(request, 1, 0, blocks));
      load.received(new Message.Done(request - depth + 1, Message.Outcome.OK, 0, 0));
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 1, false", "2, 8, false", "32, 1, true", "1, 128, true"})
  void onlyDeepQueuesAndLargeRequestsAreHeavy(int depth, int blocks, boolean heavy) {
    read(depth, blocks);

    assertThat(load.isHeavy()).isEqualTo(heavy);
    assertThat(load.isLight()).isEqualTo(!heavy);
  }

  @Test
  void anIdleLinkBecomesLight() {
    read(32, 1);
    for (int i = 0; i < 8; i++) {
      load.sent(new Message.Renew(200 + i, 1, 0, false, 1));
    }

    assertThat(load.isLight()).isTrue();
  }
}
