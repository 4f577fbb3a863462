package io.ashlar.node.trust;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.ListPeersRequest;
import io.ashlar.control.v1.PeerNames;
import io.ashlar.control.v1.VolumePeers;
import io.ashlar.model.VolumeId;
import io.ashlar.net.ReplicaGate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
final class PeerGateTest {
  private static final VolumeId VOLUME = new VolumeId("vol-a");

  @TempDir Path folder;

  /** Empty while the controllers are down. */
  private volatile Optional<List<String>> recorded = Optional.of(List.of("member"));

  private PeerGate gate;

  private record Visit(VolumeId volume, String peer, BlockingQueue<String> decisions)
      implements ReplicaGate.Visit {
    @Override
    public void admit() {
      decisions.add("admitted");
    }

    @Override
    public void expel() {
      decisions.add("expelled");
    }
  }

  @BeforeEach
  void open() {
    gate = new PeerGate(folder.resolve("peers"), () -> Set.of(VOLUME), this::respond);
  }

  @AfterEach
  void close() {
    gate.close();
  }

  private Optional<VolumePeers> respond(ListPeersRequest request) {
    return recorded
        .map(names ->
            VolumePeers.newBuilder()
                .putVolumes(VOLUME.value(), PeerNames.newBuilder().addAllNames(names).build())
                .build())
        .map(it ->
            request.hasWaiting() || !it.equals(request.getKnown())
                ? it
                : VolumePeers.getDefaultInstance());
  }

  private static Visit visit(String peer) {
    return new Visit(VOLUME, peer, new LinkedBlockingQueue<>());
  }

  private String connect(Visit visit) throws InterruptedException {
    return gate.enter(visit) ? "admitted at once" : visit.decisions.take();
  }

  @Test
  void onlyRecordedNodesAreAdmitted() throws Exception {
    assertThat(connect(visit("stranger"))).isEqualTo("expelled");
    assertThat(connect(visit("member"))).isEqualTo("admitted at once");
    recorded = Optional.of(List.of("member", "attached"));
    assertThat(connect(visit("attached"))).isEqualTo("admitted");
  }

  @Test
  void aNodeThatHasLostTheVolumeIsDisconnected() throws Exception {
    Visit former = visit("member");
    assertThat(connect(former)).isEqualTo("admitted");
    recorded = Optional.of(List.of("other"));
    gate.refresh();
    assertThat(former.decisions.take()).isEqualTo("expelled");
  }

  @Test
  void aRestartNeedsNoController() throws Exception {
    gate.refresh();
    recorded = Optional.empty();
    gate.close();
    open();
    assertThat(connect(visit("member"))).isEqualTo("admitted at once");
    assertThat(connect(visit("stranger"))).isEqualTo("expelled");
  }

  @Test
  void withACorruptFileNodesWaitForAController() throws Exception {
    Files.writeString(folder.resolve("peers"), "corrupt");
    recorded = Optional.empty();
    gate.close();
    open();
    Visit stranger = visit("stranger");
    Visit member = visit("member");
    assertThat(List.of(gate.enter(stranger), gate.enter(member))).containsOnly(false);
    gate.decideWaiting();
    assertThat(stranger.decisions).isEmpty();

    recorded = Optional.of(List.of("member"));
    gate.start();
    assertThat(stranger.decisions.take()).isEqualTo("expelled");
    assertThat(member.decisions.take()).isEqualTo("admitted");
  }
}
