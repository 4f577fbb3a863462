package io.ashlar.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.control.v1.NodesGrpc;
import io.ashlar.control.v1.RegisterRequest;
import io.ashlar.model.FeatureLevel;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that come with the state of another cluster. */
final class ForeignNodeTest {
  private static final String OLD = "00000000000000aa";
  private static final String OTHER = "00000000000000bb";

  @TempDir Path folder;
  private TestCluster cluster;
  private ManagedChannel channel;

  @BeforeEach
  void start() throws IOException {
    cluster = new TestCluster(folder, 0, Duration.ofSeconds(5));
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", cluster.controller().controlPort())
            .usePlaintext()
            .build();
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    cluster.close();
  }

  private String register(String node, String known) {
    RegisterRequest request =
        RegisterRequest.newBuilder()
            .setNodeId(node)
            .setStateDirId(node.hashCode())
            .setInstance(1)
            .setBootId("boot")
            .setAgentAddress("127.0.0.1:1")
            .setReplicationAddress("127.0.0.1:1")
            .setClusterId(known)
            .setFeatureLevel(FeatureLevel.SUPPORTED)
            .build();
    return NodesGrpc.newBlockingStub(channel)
        .withDeadlineAfter(10, TimeUnit.SECONDS)
        .register(request)
        .getClusterId();
  }

  @Test
  void oneOfAnotherClusterIsRefused() {
    String id = register("new", "");
    assertThat(register("back", id)).isEqualTo(id);
    assertThatThrownBy(() -> register("foreign", OTHER))
        .hasMessageContaining("ALREADY_EXISTS")
        .hasMessageContaining("this is cluster " + id);
  }

  /** The store was lost or made anew, and the nodes were not. */
  @Test
  void aNewStoreTakesTheNameOfItsFirstNodesCluster() {
    assertThat(register("first", OLD)).isEqualTo(OLD);
    assertThat(register("second", OLD)).isEqualTo(OLD);
    assertThat(register("new", "")).isEqualTo(OLD);
    assertThatThrownBy(() -> register("foreign", OTHER)).hasMessageContaining("cluster " + OLD);
  }
}
