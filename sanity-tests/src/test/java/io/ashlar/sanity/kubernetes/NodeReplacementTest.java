package io.ashlar.sanity.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node-pool upgrade: kubectl alone, and no waiting for Ashlar between the nodes. */
@NeedsMachines("powers nodes off")
final class NodeReplacementTest extends KubernetesScenario {
  private static final String SINGLE = "{ashlar.io/replicas: \"0\"}";

  @BeforeEach
  void install() throws Exception {
    ensureInstalled();
  }

  @Test
  void everyNodeIsReplacedInTurn() throws Exception {
    List<Writer> writers = new ArrayList<>();
    for (String name : List.of("detached", "detached-single", "attached", "attached-single")) {
      writers.add(
          new Writer(kube, name, false)
              .preferring("worker1")
              .start("ashlar", "128Mi", name.endsWith("single") ? SINGLE : "{}"));
    }
    writers.add(
        new Writer(kube, "everywhere", false)
            .start("ashlar", "128Mi", "{ashlar.io/replicas: \"2\"}"));
    kube.kubectl("scale", "deployment", "detached", "detached-single", "--replicas=0");

    for (String node : Kube.NODES) {
      drainAndReplace(node);
    }

    kube.kubectl("scale", "deployment", "detached", "detached-single", "--replicas=1");
    for (Writer writer : writers) {
      verify(writer);
      assertThat(writer.acks().all())
          .as("a blank volume would restart the numbering")
          .extracting(Acks.Ack::number)
          .doesNotHaveDuplicates();
      awaitState(writer.volume(), "Healthy");
      writer.delete();
    }
    installation.awaitReady();
    assertThat(ashlar("node", "list")).doesNotContain("cordoned", "draining", "silent");
  }

  @Test
  void aDrainThatWouldStopWritesIsRefusedUntilItIsOverridden() throws Exception {
    Writer writer =
        new Writer(kube, "hard", false)
            .preferring("worker1")
            .start("ashlar", "128Mi", "{ashlar.io/replicas: \"2\", ashlar.io/failure-mode: hard}");
    String replicas = ".status.record.membership.members[*].incarnation";
    String before = volumes.field(writer.volume(), replicas);
    await(
        "the new volume is guarded",
        () ->
            kube.kubectl(
                    "get",
                    "pods",
                    "-l",
                    "ashlar.io/drain-guard",
                    "--field-selector=spec.nodeName=worker3")
                .contains("Running"));

    assertThatThrownBy(() -> drain("worker3", 12)).hasMessageContaining("disruption budget");
    assertThat(awaitEvent("worker3", "DrainBlocked")).contains("ashlar.io/allow-drain=true");
    kube.kubectl("annotate", "node", "worker3", "ashlar.io/allow-drain=true");
    drain("worker3", 110);
    kube.kubectl("uncordon", "worker3");
    kube.kubectl("annotate", "node", "worker3", "ashlar.io/allow-drain-");

    verify(writer);
    assertThat(volumes.field(writer.volume(), replicas)).isEqualTo(before);
    String volume = writer.volume();
    writer.delete();
    volumes.awaitGone(volume, SETTLE.toSeconds());
  }
}
