package io.ashlar.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.wire.Message.Renew;
import io.ashlar.wire.Message.Write;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An idle coordinator needs a tick only for its heartbeat. */
final class IdleCoordinatorTest {
  private final ScriptedCluster cluster = ScriptedCluster.serving(2);
  private final ScriptedMember remote = cluster.member(2);

  @BeforeEach
  void suspend() {
    assertThat(cluster.suspendTicks()).isTrue();
  }

  @Test
  void heartbeatsDoNotResumeTheTicks() {
    int before = remote.heard(Renew.class).size();
    cluster.pass(3000);
    assertThat(remote.heard(Renew.class)).hasSize(before + 3);
    assertThat(cluster.ticksAreSuspended()).isTrue();
  }

  @Test
  void aPendingWriteResumesThem() {
    remote.keepBack(Write.class);
    assertThat(cluster.write(0)).isNotDone();
    assertThat(cluster.ticksAreSuspended()).isFalse();
  }

  @Test
  void aLostConnectionResumesThem() {
    remote.disappear();
    cluster.pass(50);
    assertThat(cluster.ticksAreSuspended()).isFalse();
  }

  @Test
  void anOverdueHeartbeatResumesThemBeforeItsTimeout() {
    remote.keepBack(Renew.class);
    cluster.pass(1900);
    assertThat(cluster.ticksAreSuspended()).isFalse();
  }
}
