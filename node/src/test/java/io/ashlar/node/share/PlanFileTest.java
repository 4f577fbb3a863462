package io.ashlar.node.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.GatewayPlan;
import io.ashlar.control.v1.ShareView;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.ashlar.node.gateway.GatewayFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PlanFileTest {
  private static ShareView view(long revision, long generation) {
    return ShareView.newBuilder()
        .setRevision(revision)
        .setGeneration(generation)
        .setServerNode("a")
        .build();
  }

  @Test
  void aMountIsExportedOnlyUnderItsOwnAttachment(@TempDir Path folder) throws IOException {
    VolumeId volume = new VolumeId("v");
    GatewayFiles files = new GatewayFiles(folder);
    PlanFile plan = new PlanFile(volume, new NodeId("a"), files, GatewayPlan.getDefaultInstance());
    plan.update(view(5, 3));
    plan.export(view(5, 3), Path.of("/m"), 1);
    plan.update(view(4, 1));
    plan.update(view(6, 3));
    assertThat(files.plan(volume).getMountPoint()).isEqualTo("/m");
    plan.update(view(9, 7));
    plan.export(view(6, 3), Path.of("/m"), 1);
    assertThat(files.plan(volume).getMountPoint()).isEmpty();
  }
}
