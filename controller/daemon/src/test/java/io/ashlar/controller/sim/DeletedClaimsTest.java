package io.ashlar.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.controller.platform.orchestrator.Claims;
import io.ashlar.controller.protection.restore.NamespacePlan.Action;
import io.ashlar.controller.protection.restore.NamespacePlan.Step;
import io.ashlar.controller.sim.ModelRepositories.Bucket;
import io.ashlar.controller.status.Finding;
import io.ashlar.controller.status.FindingCode;
import io.ashlar.labels.ClaimMetadata;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A claim is deleted under its pod, or deleted and created again by a tool. */
final class DeletedClaimsTest {
  private final ModelSite site =
      new ModelSite(1, new ModelTarget(), new HashMap<>(), this::timeline);
  private final Timeline timeline = new Timeline(site.world, site::checkRound);

  private Timeline timeline() {
    return timeline;
  }

  @BeforeEach
  void install() {
    timeline.run(Duration.ofMinutes(1));
    timeline.runUntilCalm();
    site.addTarget();
  }

  /** In a class without restore-from, and with a pod that writes to it. */
  private VolumeId claim(String name, String... parameters) {
    Map<String, String> all = new HashMap<>(Map.of("ashlar.io/keep-deleted", "24h"));
    for (String parameter : parameters) {
      String[] parts = parameter.split("=", 2);
      all.put("ashlar.io/" + parts[0], parts[1]);
    }
    VolumeId volume = site.provisionAsGiven(name, all);
    site.workloads.bind(name, volume);
    var _ = site.write(volume);
    site.stopPod(volume);
    timeline.run(Duration.ofSeconds(10));
    return volume;
  }

  private VolumeId deleted(VolumeId volume) {
    site.delete(volume);
    site.workloads.forget(volume);
    timeline.run(Duration.ofSeconds(10));
    return volume;
  }

  private List<Finding> findings(FindingCode code) {
    return site.get(() -> site.client().findings()).stream()
        .filter(it -> it.kind() == code)
        .toList();
  }

  private void replaceWith(VolumeId trashed, String claim) {
    site.call(() -> site.services().trash().replace(trashed.value(), Optional.empty()));
    site.await("the replacement", () -> trashed.equals(site.workloads.bound.get(claim)));
    timeline.runUntilCalm();
  }

  private Step onlyStep() {
    List<Step> steps = site.plan("", false);
    assertThat(steps).hasSize(1);
    return steps.getFirst();
  }

  @ParameterizedTest
  @CsvSource({
    "24h, false, goes to the trash, ashlar restore shop/data",
    "0,   false, is destroyed,      ashlar volume set ID keep-deleted=24h",
    "0,   true,  stays in a released PersistentVolume, ''"
  })
  void aClaimThatOnlyItsPodKeepsIsReported(
      String keep, boolean retained, String outcome, String command) {
    VolumeId volume = claim("data", "keep-deleted=" + keep);
    assertThat(findings(FindingCode.CLAIM_DELETED)).isEmpty();

    site.world.kubernetes.deletedClaims.add(new Claims.Deleted(volume, "shop/data", retained));

    Finding finding = findings(FindingCode.CLAIM_DELETED).getFirst();
    assertThat(finding.message()).contains(outcome);
    assertThat(finding.command()).isEqualTo(command.replace("ID", volume.value()));
  }

  @Test
  void theAdvicePutsTheRealDataBack() {
    VolumeId real = deleted(claim("data"));
    long token = site.content(real).token();
    var _ = claim("data");

    Finding finding = findings(FindingCode.CLAIM_RECREATED).getFirst();
    long expires = site.record(real).trash().orElseThrow().expiresMillis();
    assertThat(finding.message())
        .contains("shop/data", real.value(), Instant.ofEpochSecond(expires / 1000).toString());
    assertThat(finding.command()).isEqualTo("ashlar restore shop/data");
    assertThat(onlyStep().action()).isEqualTo(Action.REPLACE);
    assertThat(onlyStep().point().orElseThrow().id()).isEqualTo(real.value());

    site.call(() -> site.restore(ModelSite.restoreOf(Set.of("data"), Optional.empty(), "", "")));
    site.await("the replacement", () -> real.equals(site.workloads.bound.get("data")));
    timeline.runUntilCalm();
    site.expect(real, token, "after the replacement");
    assertThat(findings(FindingCode.CLAIM_RECREATED)).isEmpty();
    assertThat(onlyStep().action()).isEqualTo(Action.KEEP);
  }

  @Test
  void theTrashNeedsNoBucket() {
    var _ = deleted(claim("data"));
    Bucket bucket = new Bucket();
    SiteTargets targets = new SiteTargets(site, timeline);
    site.restartController();
    site.call(() -> site.backups().targets().delete(ModelSite.TARGET));
    targets.set("second", bucket);
    bucket.lost = true;

    assertThat(onlyStep().action()).isEqualTo(Action.TRASH);
    assertThatThrownBy(() -> site.plan("", true)).hasMessageContaining("is unavailable");
  }

  @Test
  void theClaimsOfANamespaceAreRestoredTogether() {
    for (String name : List.of("data", "log")) {
      var _ = deleted(claim(name));
      var _ = claim(name);
    }

    assertThat(findings(FindingCode.CLAIM_RECREATED))
        .extracting(Finding::command)
        .containsExactly("ashlar restore shop");
  }

  @Test
  void aSecondDeletionDoesNotMakeTheEmptyVolumeTheNewest() {
    VolumeId real = deleted(claim("data"));
    VolumeId empty = deleted(claim("data"));

    assertThat(onlyStep().action()).isEqualTo(Action.BLOCKED);
    assertThat(onlyStep().message()).contains(real.value(), empty.value());
    assertThatThrownBy(() -> site.provision("data", Map.of()))
        .hasMessageContaining("restore-point=" + real);

    var _ = claim("data");
    assertThat(onlyStep().action()).isEqualTo(Action.BLOCKED);
    assertThat(findings(FindingCode.CLAIM_RECREATED).getFirst().command()).contains(real.value());
  }

  @Test
  void norDoesABackupOfIt() {
    VolumeId real = claim("data", "keep-deleted=0");
    String backup = site.backUp(real).id();
    var _ = deleted(real);
    VolumeId empty = claim("data", "keep-deleted=0");
    assertThat(onlyStep().action()).isEqualTo(Action.BLOCKED);

    var _ = site.backUp(empty);
    var _ = deleted(empty);
    timeline.runUntilCalm();
    assertThat(onlyStep().action()).isEqualTo(Action.BLOCKED);
    assertThat(onlyStep().message()).contains(backup);
  }

  @Test
  void aVolumeThatWasBroughtBackIsTheRealOneNextTime() {
    VolumeId real = deleted(claim("data"));
    var _ = claim("data");
    replaceWith(real, "data");

    var _ = deleted(real);
    assertThat(onlyStep().action()).isEqualTo(Action.TRASH);
    var _ = claim("data");
    assertThat(onlyStep().action()).isEqualTo(Action.REPLACE);
    assertThat(onlyStep().point().orElseThrow().id()).isEqualTo(real.value());
  }

  @Test
  void aLabelAcceptsTheEmptyStartAfterwards() {
    var _ = deleted(claim("data"));
    VolumeId fresh = claim("data");

    site.world.kubernetes.claimMetadata.put(
        "data",
        new ClaimMetadata(
            Map.of("ashlar.io/restore-from", "none"), Map.of(), "ashlar", "", "{}", 0));
    site.bind(fresh, "data");
    timeline.run(Duration.ofSeconds(30));

    assertThat(findings(FindingCode.CLAIM_RECREATED)).isEmpty();
    assertThat(onlyStep().action()).isEqualTo(Action.KEEP);
  }

  @Test
  void anEmptyStartThatWasAskedForIsNoMistake() {
    var _ = deleted(claim("data"));
    VolumeId fresh = claim("data", "restore-from=none");
    assertThat(findings(FindingCode.CLAIM_RECREATED)).isEmpty();

    var _ = deleted(fresh);
    assertThat(onlyStep().point().orElseThrow().id()).isEqualTo(fresh.value());
  }
}
