package io.ashlar.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.AdoptionRules;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import org.junit.jupiter.api.Test;

/** Replicas that change their node. */
final class AdoptionTest {
  /** I38: the former node is not off after all, and still serves the original. */
  @Test
  void aCoordinatorLeavesTheFormerNodeAndResyncsTheCopy() {
    SimCluster cluster = new SimCluster(Workload.AVAILABILITY.seed(0), false);
    SimSummary summary =
        cluster.runWith(() -> {
          Member member =
              cluster.records().view().membership().members().stream()
                  .filter(it -> !it.node().equals(cluster.consumer().id()))
                  .findFirst()
                  .orElseThrow();
          NodeId to = cluster.addCopyOf(cluster.node(member.node()), new NodeId("copy")).id();
          cluster.events().runUntil(cluster.events().now() + 10 * SimCluster.SECOND);
          var _ =
              cluster
                  .records()
                  .change(old -> AdoptionRules.adopted(old, member.node(), to, member.pool()));
          SimAdoptions.prompt(cluster);
          cluster.events().runUntil(cluster.events().now() + 10 * SimCluster.SECOND);
        });
    assertThat(summary.joins).isPositive();
  }
}
