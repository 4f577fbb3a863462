package io.ashlar.cli.preflight;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class NetworkChecksTest {
  private static final Duration LONG = Duration.ofSeconds(60);

  private static ServerSocket listener() throws IOException {
    return new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
  }

  private static Peer peer(String name, ServerSocket at) {
    return Peer.parse(name + "=127.0.0.1:" + at.getLocalPort());
  }

  private static Peer unused(String name) throws IOException {
    try (ServerSocket free = listener()) {
      return peer(name, free);
    }
  }

  private static List<String> text(List<Check> checks) {
    return checks.stream().map(it -> it.result() + " " + it.detail()).toList();
  }

  @Test
  void twoMachinesTestEachOtherAndCompareTheirMtus() throws Exception {
    Peer first = unused("a");
    Peer second = unused("b");
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<List<Check>> other =
          threads.submit(() -> new NetworkChecks(second, 9000, List.of(first), LONG).run(LONG));

      assertThat(text(new NetworkChecks(first, 1500, List.of(second), LONG).run(LONG)))
          .containsExactly("ok reaches b", "warning 1500 here, but 9000 on b");
      assertThat(text(other.get()))
          .containsExactly("ok reaches a", "warning 9000 here, but 1500 on a");
    }
  }

  @Test
  void anAbsentPeerAndAPortInUseFail() throws Exception {
    try (ServerSocket taken = listener()) {
      assertThat(
              text(new NetworkChecks(peer("a", taken), 1500, List.of(), LONG).run(Duration.ZERO)))
          .singleElement()
          .asString()
          .startsWith("failed cannot listen");
    }
    try (Socket notListening = new Socket()) {
      notListening.bind(new InetSocketAddress("127.0.0.1", 0));
      Peer absent = Peer.parse("b=127.0.0.1:" + notListening.getLocalPort());
      assertThat(
              text(new NetworkChecks(unused("a"), 1500, List.of(absent), LONG).run(Duration.ZERO)))
          .singleElement()
          .asString()
          .startsWith("failed cannot reach b port");
    }
  }

  @Test
  void addressesHaveSeveralSpellings() {
    assertThat(
            Stream.of("fd00::1", "[fd00:0::1]", " n.1=[FD00::1]:7434")
                .map(it -> Peer.parse(it).key())
                .distinct())
        .hasSize(1);
    assertThat(Peer.parse("10.0.0.1:9").address()).isEqualTo(new InetSocketAddress("10.0.0.1", 9));
    assertThatThrownBy(() -> NetworkChecks.between(List.of("127.0.0.1"), Duration.ZERO))
        .hasMessageContaining("at least one other");
  }

  @Test
  void anyTextIsAnAddressOrRefusedWithAReason() {
    Random random = new Random(1);
    List<String> parts =
        List.of("10.0.0.1", "1", "999999", ".", ":", "::", "[", "]", "=", "fd", "x");
    int accepted = 0;
    for (int round = 0; round < 20_000; round++) {
      String text =
          random
              .ints(random.nextInt(7), 0, parts.size())
              .mapToObj(parts::get)
              .collect(Collectors.joining());
      try {
        assertThat(Peer.parse(text).address().isUnresolved()).isFalse();
        accepted++;
      } catch (IllegalArgumentException refused) {
        assertThat(refused).hasMessageStartingWith("--peers '" + text + "'");
      }
    }
    assertThat(accepted).isPositive();
  }
}
