package io.ashlar.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.controller.cluster.tenancy.TenantLimits;
import io.ashlar.controller.kubernetes.declared.SchedulePolicySpec;
import io.ashlar.controller.kubernetes.declared.TenantPolicies;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a team may keep, with and without policies. */
final class TenantLimitsTest {
  private final ModelSite site =
      new ModelSite(1, new ModelTarget(), new HashMap<>(), this::timeline);
  private final Timeline timeline = new Timeline(site.world, site::checkRound);

  private Timeline timeline() {
    return timeline;
  }

  private TenantLimits limits() {
    return new TenantPolicies(site.resources).of(ModelSite.NAMESPACE);
  }

  private void policy(String namespaces, List<String> targets, Integer snapshots, Integer backups) {
    site.resources.apply(
        SchedulePolicySpec.KIND,
        "",
        site.newName("policy"),
        new SchedulePolicySpec(List.of(namespaces), targets, null, null, null, snapshots, backups));
  }

  @Test
  void onlyManualSnapshotsCount() {
    timeline.run(Duration.ofMinutes(1));
    timeline.runUntilCalm();
    VolumeId volume = site.provisionAsGiven("data", Map.of());
    policy("sh*", null, 1, null);
    policy("shop", null, 2, null);
    policy("bank", null, 9, null);
    site.call(() -> site.client().snapshot(volume, "hourly-20260301-140000-3e9a71c4"));
    String first = site.snapshot(volume);
    limits().admitSnapshot(site.record(volume), "second");
    var _ = site.snapshot(volume);

    limits().admitSnapshot(site.record(volume), first);
    assertThatThrownBy(() -> limits().admitSnapshot(site.record(volume), "third"))
        .hasMessage("a tenant may keep 2 snapshots of claim shop/data");
    limits().admitBackup(site.record(volume), 19);
    assertThatThrownBy(() -> limits().admitBackup(site.record(volume), 20))
        .hasMessageContaining("20 backups");
  }

  @ParameterizedTest
  @CsvSource({
    "before-upgrade, true",
    "manual-20260301-140000-0a1b, true",
    "manual-20260301-140000-0a1b@vol-1, true",
    "before-rewind-20260301-140000-3e9a71c4, true",
    "hourly-20260301-140000, false",
    "hourly-20260301-140000@vol-1, false",
    "ashlar-backup-1, false",
    "snapshot-3e9a71c4-0a1b-4c2d-8e3f-001122334455, false"
  })
  void namesTellWhoManagesASnapshot(String name, boolean manual) {
    assertThat(TenantLimits.isManual(name)).isEqualTo(manual);
  }

  @Test
  void theOnlyTargetIsOpenUntilAPolicyListsTargets() {
    assertThat(limits().target(Optional.empty(), List.of("a"))).isEqualTo("a");
    assertThatThrownBy(() -> limits().target(Optional.of("a"), List.of("a", "b")))
        .hasMessageContaining("may not use");

    policy("shop", List.of("b"), null, null);

    assertThat(limits().target(Optional.empty(), List.of("a", "b"))).isEqualTo("b");
    assertThatThrownBy(() -> limits().target(Optional.empty(), List.of("a")))
        .hasMessageContaining("may not use any");
  }
}
