package io.ashlar.node.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.HostPort;
import io.ashlar.network.LocalAddress;
import io.ashlar.network.NetworkSelector;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ReplicationAddressTest {
  private final List<LocalAddress> machine = new ArrayList<>();
  private final ReplicationAddress address =
      new ReplicationAddress(
          NetworkSelector.parse("eth1"), HostPort.parse("10.0.0.1:7434"), () -> machine);

  private String with(String... hosts) throws IOException {
    machine.clear();
    Stream.of(hosts)
        .forEach(
            it -> machine.add(new LocalAddress("eth1", InetAddress.ofLiteral(it), 1500, true)));
    address.refresh();
    return (address.current() + " " + address.missingNetwork()).strip();
  }

  @Test
  void itFollowsTheInterfaceButNeverReturnsToTheConfiguredAddress() throws Exception {
    assertThat(with()).isEqualTo("10.0.0.1:7434 eth1");
    assertThat(address.storageHost()).isEmpty();
    assertThat(with("fd00::5", "10.1.0.5")).isEqualTo("10.1.0.5:7434");
    assertThat(with("10.1.0.2", "10.1.0.5")).isEqualTo("10.1.0.5:7434");
    assertThat(with()).isEqualTo("10.1.0.5:7434 eth1");
    assertThat(with("fd00::5")).isEqualTo("[fd00::5]:7434");
  }
}
