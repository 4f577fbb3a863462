package io.ashlar.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.state.Comparison;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.HashMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A volume stays attached for days if its pod cannot start, and still needs its redundancy. */
final class UnstagedVolumeTest {
  private final ModelSite site =
      new ModelSite(1, new ModelTarget(), new HashMap<>(), this::timeline);
  private final Timeline timeline = new Timeline(site.world, site::checkRound);
  private ModelNode attached;
  private ModelNode holder;
  private VolumeId volume;

  private Timeline timeline() {
    return timeline;
  }

  @BeforeEach
  void createAVolume() {
    attached = site.world.addNode("zone0", ModelSite.POOL_BYTES);
    timeline.runUntilCalm();
    volume = site.create("data", ModelSite.GIB, Duration.ZERO);
    var _ = site.write(volume);
    site.stopPod(volume);
    timeline.runUntilCalm();
    holder =
        site.world.truth(volume).replicas.stream()
            .map(it -> it.node)
            .filter(it -> it != attached)
            .findFirst()
            .orElseThrow();
  }

  private void attach() {
    var _ = site.get(() -> site.client().publish(volume, attached.id));
  }

  /** The record then names a coordinator that does not run. */
  private void loseACoordinator() {
    site.call(() -> site.client().snapshot(volume, "opens-one"));
    assertThat(site.record(volume).membership().coordinator()).isPresent();
    attached.restartDaemon();
    timeline.run(Duration.ofMinutes(1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLostReplicaIsRebuilt(boolean hadACoordinator) {
    attach();
    if (hadACoordinator) {
      loseACoordinator();
    }

    timeline.note("blank_nodes", holder);
    holder.stop();
    holder.wipe();
    holder.start();
    timeline.run(Duration.ofMinutes(15));

    assertThat(site.world.truth(volume).good()).hasSize(2);
    assertThat(site.record(volume).attachedTo(attached.id)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itsReplicasAreCompared(boolean hadACoordinator) {
    attach();
    if (hadACoordinator) {
      loseACoordinator();
    }

    site.call(() -> site.client().verify(volume));
    assertThat(Comparison.of(site.record(volume)).run()).isPresent();
    timeline.run(Duration.ofMinutes(15));

    assertThat(Comparison.of(site.record(volume)).run()).isEmpty();
  }

  @Test
  void aPodThatIsStartingFindsNoCoordinator() {
    attach();
    site.call(() -> site.client().verify(volume));
    timeline.run(Duration.ofSeconds(45));
    assertThat(attached.coordinators).isEmpty();
  }
}
