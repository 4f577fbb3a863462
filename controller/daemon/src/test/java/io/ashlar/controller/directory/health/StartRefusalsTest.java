package io.ashlar.controller.directory.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.directory.health.StartRefusals.Refusal;
import io.ashlar.controller.directory.health.StartRefusals.Source;
import io.ashlar.model.NodeId;
import org.junit.jupiter.api.Test;

final class StartRefusalsTest {
  @Test
  void theRefusalOfARenamedMachineEndsWhenItRegistersUnderItsName() {
    StartRefusals refusals = new StartRefusals(() -> 0);
    refusals.note(new Refusal(new NodeId("renamed"), 1, 11, Source.DAEMON, "", "another name"));

    refusals.registered(new NodeId("n2"), 22, 2);
    assertThat(refusals.all()).hasSize(1);
    refusals.registered(new NodeId("n1"), 11, 3);
    assertThat(refusals.all()).isEmpty();
  }
}
