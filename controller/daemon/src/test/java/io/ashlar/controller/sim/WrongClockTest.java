package io.ashlar.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** All machines start with the same time, far from the one that the cluster last had. */
final class WrongClockTest {
  private final ModelSite site =
      new ModelSite(1, new ModelTarget(), new HashMap<>(), this::timeline);
  private final World world = site.world;
  private final Timeline timeline = new Timeline(world, site::checkRound);
  private VolumeId trashed;

  private Timeline timeline() {
    return timeline;
  }

  @BeforeEach
  void install() {
    timeline.runUntilCalm();
    site.addTarget();
    trashed = trash("db");
  }

  private VolumeId trash(String claim) {
    VolumeId volume = site.provision(claim, Map.of("ashlar.io/keep-deleted", "12h"));
    site.delete(volume);
    return volume;
  }

  private void setClocks(Duration error) {
    timeline.note("clock_jumps", error);
    world.loop.clockError = error;
    world.loop.nodeClockError = error;
  }

  private boolean isInTrash(VolumeId volume) {
    return site.find(volume).filter(VolumeRecord::trashed).isPresent();
  }

  private boolean isPaused() {
    return site.get(() -> site.client().findingCodes()).contains("ExpiryPaused");
  }

  @Test
  void aTimeInTheFutureDeletesNothingHoweverLongItLasts() {
    setClocks(Duration.ofDays(30));
    for (int restart = 0; restart < 2; restart++) {
      site.restartController();
      timeline.run(Duration.ofHours(3));
      assertThat(isInTrash(trashed)).isTrue();
      assertThat(isPaused()).isTrue();
    }

    setClocks(Duration.ZERO);
    timeline.run(Duration.ofMinutes(1));
    assertThat(isPaused()).isFalse();
    assertThat(isInTrash(trashed)).isTrue();
    timeline.run(Duration.ofHours(7));
    assertThat(isInTrash(trashed)).isFalse();
  }

  @Test
  void aSmallerErrorHasAnHourToBeCorrected() {
    setClocks(Duration.ofHours(20));
    site.restartController();
    timeline.run(Duration.ofMinutes(50));
    assertThat(isInTrash(trashed)).isTrue();
  }

  @Test
  void aTimeInThePastDoesNotShortenTheTrash() {
    setClocks(Duration.ofDays(-30));
    site.restartController();
    timeline.run(Duration.ofHours(2));
    VolumeId later = trash("log");

    setClocks(Duration.ZERO);
    timeline.run(Duration.ofHours(3));
    assertThat(isPaused()).isFalse();
    assertThat(isInTrash(later)).isTrue();
  }

  @Test
  void afterALongPowerOffTheAdviceResumesExpiry() {
    world.controllers.killAll();
    timeline.run(Duration.ofDays(3));
    site.restartController();
    timeline.run(Duration.ofHours(3));
    assertThat(isInTrash(trashed)).isTrue();

    new Administrator(site, timeline).repair();
    assertThat(isInTrash(trashed)).isFalse();
  }
}
