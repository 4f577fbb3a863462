package io.ashlar.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each fault of a hook on the mixed run's model, with two schedules that share the pods. */
final class HooksTest {
  private ModelSite site;
  private Timeline timeline;
  private BackupEpisodes episodes;

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void noPodStaysFrozenAndEachBackupStatesItsHooks(long seed) {
    ModelTarget target = new ModelTarget();
    site = new ModelSite(seed, target, new HashMap<>(), () -> timeline);
    timeline =
        new Timeline(
            site.world,
            () -> {
              site.checkRound();
              episodes.checkRound();
            });
    episodes = new BackupEpisodes(List.of(site), target, timeline);
    timeline.run(Duration.ofMinutes(1));
    timeline.runUntilCalm();
    episodes.addEncryptedTarget();
    ClaimLife claim = new ClaimLife("db", site, target, timeline);
    new ClaimLife("db-log", site, target, timeline).write();
    new PolicyChecks(site, target, true).apply();
    new PolicyChecks(site, target, false).apply();
    for (BackupEpisodes.HookFault fault : BackupEpisodes.HookFault.values()) {
      episodes.hookedNight(claim, fault);
    }
    assertThat(site.world.counters).containsKey("HookFailed");
  }
}
