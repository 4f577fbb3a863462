package io.ashlar.node.agent;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.control.v1.VolumeProblem;
import io.ashlar.control.v1.VolumeProblem.Kind;
import io.ashlar.model.FeatureLevel;
import io.ashlar.model.VolumeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeStatusTest {
  private static final VolumeId VOLUME = new VolumeId("vol-a");

  private Duration now = Duration.ZERO;
  private final VolumeProblems problems = new VolumeProblems(() -> now.toNanos());
  private ClusterFeatureLevel level;
  private NodeStatus status;

  @BeforeEach
  void create(@TempDir Path dir) throws IOException {
    level = new ClusterFeatureLevel(dir.resolve("level"));
    status = new NodeStatus(level, problems);
  }

  private void beat(String reason) {
    status
        .sending(HeartbeatRequest.newBuilder())
        .accept(
            HeartbeatReply.newBuilder()
                .setFeatureLevel(FeatureLevel.MINIMUM)
                .setNotReadyReason(reason)
                .build());
  }

  private List<VolumeProblem> reported() {
    HeartbeatRequest.Builder request = HeartbeatRequest.newBuilder();
    var _ = status.sending(request);
    return request.getProblemsList();
  }

  @Test
  void readinessFollowsTheControllerAndLatches() {
    beat("");
    assertThat(status.notReadyReason()).contains("starting");
    status.started(Map::of);
    beat("2 replicas are resyncing");
    assertThat(status.notReadyReason()).contains("2 replicas are resyncing");
    beat("");
    beat("1 replica is resyncing");
    assertThat(status.notReadyReason()).isEmpty();
  }

  @Test
  void aHeartbeatSentBeforeTheStartRaisesTheLevelButNotReadiness() {
    Consumer<HeartbeatReply> early = status.sending(HeartbeatRequest.newBuilder());
    status.started(Map::of);
    early.accept(HeartbeatReply.newBuilder().setFeatureLevel(FeatureLevel.MINIMUM).build());
    assertThat(status.notReadyReason().orElseThrow()).contains("waiting for a controller");
    assertThat(level.current()).isEqualTo(FeatureLevel.MINIMUM);
  }

  @Test
  void problemsExpireUnlessRepeated() {
    problems.outOfSpace(VOLUME, "full");
    problems.dataLost(VOLUME, "lost");
    now = now.plusMinutes(1);
    problems.outOfSpace(VOLUME, "full");
    assertThat(reported())
        .map(VolumeProblem::getKind)
        .containsExactly(Kind.DATA_LOST, Kind.OUT_OF_SPACE);
    now = now.plusMinutes(1);
    assertThat(reported()).map(VolumeProblem::getKind).containsExactly(Kind.OUT_OF_SPACE);
    now = now.plusMinutes(1);
    assertThat(reported()).isEmpty();
  }

  @Test
  void problemsAreBoundedForEachKind() {
    Map<VolumeId, String> dead =
        IntStream.range(0, 500).boxed().collect(toMap(i -> new VolumeId("vol-" + i), "x"::repeat));
    status.started(() -> dead);
    problems.outOfSpace(VOLUME, "full");
    assertThat(reported())
        .hasSize(VolumeProblems.PER_KIND_MAX + 1)
        .allMatch(problem -> problem.getDetail().length() <= VolumeProblems.DETAIL_CHARS_MAX)
        .map(VolumeProblem::getKind)
        .containsOnly(Kind.DEAD_MOUNT, Kind.OUT_OF_SPACE);
  }
}
