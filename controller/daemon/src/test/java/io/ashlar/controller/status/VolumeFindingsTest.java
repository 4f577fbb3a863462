package io.ashlar.controller.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.directory.health.VolumeHealth;
import io.ashlar.controller.state.DataLoss;
import io.ashlar.controller.state.HealthReport;
import io.ashlar.controller.state.VolumeFault;
import io.ashlar.controller.state.VolumeSummary.State;
import io.ashlar.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class VolumeFindingsTest {
  private static VolumeFindings.Volume volume(
      String name, State state, int available, VolumeFault.Kind... faults) {
    return new VolumeFindings.Volume(
        new Finding.Subject("vol-1", name),
        new VolumeHealth(
            new HealthReport(
                state,
                available,
                2,
                List.of(),
                List.of(),
                List.of(),
                Stream.of(faults).map(it -> new VolumeFault(it, "")).toList()),
            DataLoss.NONE,
            DataLoss.NONE,
            Optional.empty(),
            false,
            false,
            false,
            false),
        true,
        false,
        NetworkFindings.Impact.NONE,
        Set.of());
  }

  @Test
  void aResyncNeedsNoActionOnlyIfTheVolumeCanRecover() {
    List<NodeId> target = List.of(new NodeId("n2"));
    HealthReport report =
        new HealthReport(State.DEGRADED, 1, 2, List.of(), target, target, List.of());
    VolumeHealth health =
        new VolumeHealth(
            report, DataLoss.NONE, DataLoss.NONE, Optional.empty(), false, false, false, false);
    for (boolean stalled : new boolean[] {false, true}) {
      VolumeFindings.Volume volume =
          new VolumeFindings.Volume(
              new Finding.Subject("vol-1", "a"),
              health,
              true,
              stalled,
              NetworkFindings.Impact.NONE,
              Set.of());
      assertThat(
              VolumeFindings.of(List.of(volume))
                  .getFirst()
                  .remedy()
                  .contains("No action is needed"))
          .isEqualTo(!stalled);
    }
  }

  @Test
  void aFaultyVolumeIsNotHealthy() {
    for (VolumeFault.Kind fault :
        List.of(VolumeFault.Kind.OUT_OF_SPACE, VolumeFault.Kind.DATA_LOST)) {
      VolumeFindings.Volume volume = volume("a", State.HEALTHY, 2, fault);
      assertThat(volume.health().stateText()).isEqualTo(fault.reason());
      assertThat(VolumeFindings.of(List.of(volume)))
          .extracting(Finding::code)
          .containsExactly(fault.reason());
    }
  }

  @Test
  void eachVolumeCountsOnceUnderItsWorstProblem() {
    List<VolumeFindings.Volume> volumes =
        new ArrayList<>(Collections.nCopies(30, volume("db/a", State.DEGRADED, 1)));
    volumes.add(volume("fine", State.HEALTHY, 2));
    volumes.add(volume("a b;c", State.BLOCKED, 0));
    List<Finding> findings = VolumeFindings.of(volumes);
    assertThat(findings)
        .extracting(Finding::code)
        .containsExactly("VolumeUnavailable", "ReplicasMissing");
    assertThat(findings).extracting(Finding::volumeCount).containsExactly(1, 30);
    assertThat(findings)
        .extracting(Finding::command)
        .containsExactly("ashlar volume get vol-1", "ashlar volume get db/a");
    assertThat(findings.getLast().volumes()).hasSize(30);
    assertThat(findings.getLast().abbreviated().volumes()).hasSize(20);
  }

  @Test
  void aSingleNodeHasNoRedundancy() {
    List<VolumeFindings.Volume> volumes = List.of(volume("a", State.DEGRADED, 1));
    assertThat(VolumeFindings.of(volumes, true).getFirst().remedy()).contains("no redundancy");
    assertThat(VolumeFindings.of(volumes, false).getFirst().remedy()).contains("uncordon a node");
  }

  @Test
  void aNodeWithoutAFrontEndCannotMount() {
    NodeId node = new NodeId("n1");
    assertThat(
            Findings.ofFrontEnd(node, "none", "fuse: cannot open /dev/fuse").map(Finding::message))
        .contains("Node n1 cannot mount volumes: fuse: cannot open /dev/fuse.");
    assertThat(Findings.ofFrontEnd(node, "fuse", "")).isEmpty();
  }
}
