package io.ashlar.node.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.ClaimName;
import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.http.VolumeLabels.Claim;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class VolumeClaimsTest {
  private final Set<String> volumes = new HashSet<>(Set.of("a"));
  private long now;
  private final VolumeClaims claims = new VolumeClaims(() -> volumes, () -> now);

  private List<String> heartbeat(String... claimOfA) {
    HeartbeatRequest.Builder request = HeartbeatRequest.newBuilder();
    HeartbeatReply.Builder reply = HeartbeatReply.newBuilder();
    for (String name : claimOfA) {
      reply.putClaims("a", ClaimName.newBuilder().setNamespace("shop").setName(name).build());
    }
    claims.sending(request).accept(reply.build());
    return request.getClaimsWantedList();
  }

  @Test
  void followsAClaimUntilTheVolumeIsGone() {
    assertThat(heartbeat("db")).containsExactly("a");
    assertThat(heartbeat()).isEmpty();

    now += VolumeClaims.REFRESH.toNanos();
    assertThat(heartbeat()).containsExactly("a");
    assertThat(claims.of("a")).contains(new Claim("shop", "db"));

    now += VolumeClaims.REFRESH.toNanos();
    heartbeat("rebound");
    assertThat(claims.of("a")).contains(new Claim("shop", "rebound"));

    volumes.clear();
    heartbeat();
    assertThat(claims.of("a")).isEmpty();
  }

  @Test
  void spreadsManyVolumesOverHeartbeats() {
    IntStream.range(0, VolumeClaims.BATCH).forEach(number -> volumes.add("v" + number));
    assertThat(heartbeat()).hasSize(VolumeClaims.BATCH);
    assertThat(heartbeat()).hasSize(1);
  }
}
