package io.ashlar.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class NetworkSelectorTest {
  private static final List<LocalAddress> MACHINE =
      List.of(
          local("lo", "127.0.0.1", true),
          local("eth0", "192.168.1.7", true),
          local("bond0.20", "10.20.0.2", false),
          local("bond0.20", "10.20.0.7", true),
          local("bond0.20", "fd00:20::1:2", false),
          local("bond0.20", "fd00:20::7:7", true));

  private static LocalAddress local(String device, String address, boolean stable) {
    return new LocalAddress(device, InetAddress.ofLiteral(address), 1500, stable);
  }

  private static String select(String text, boolean preferIpv6) {
    return NetworkSelector.parse(text).orElseThrow().matches(MACHINE, preferIpv6).stream()
        .map(LocalAddress::host)
        .findFirst()
        .orElse("none");
  }

  @Test
  void aRangeChoosesTheFamilyAndAStableAddress() {
    assertThat(select("10.20.0.0/24", true)).isEqualTo("10.20.0.7");
    assertThat(select("10.20.0.99/24", false)).isEqualTo("10.20.0.7");
    assertThat(select("FD00:20::/64", false)).isEqualTo("fd00:20::7:7");
    assertThat(select("10.20.0.2", false)).isEqualTo("10.20.0.2");
    assertThat(select("0.0.0.0/0", false)).isEqualTo("10.20.0.7");
    assertThat(select("10.21.0.0/16", false)).isEqualTo("none");
  }

  @Test
  void anInterfaceFollowsThePreferredFamily() {
    assertThat(select("bond0.20", false)).isEqualTo("10.20.0.7");
    assertThat(select("bond*", true)).isEqualTo("fd00:20::7:7");
    assertThat(select("eth0", true)).isEqualTo("192.168.1.7");
    assertThat(select("eth", false)).isEqualTo("none");
    assertThat(select("eth.", false)).isEqualTo("none");
  }

  @Test
  void theFirstTermThatMatchesApplies() {
    assertThat(select("ens5, eth0 ,10.20.0.0/24", false)).isEqualTo("192.168.1.7");
    assertThat(NetworkSelector.parse(" ")).isEmpty();
  }

  @Test
  void anInvalidTermIsNamed() {
    for (String term :
        List.of(
            "10.20.0/24",
            "10.20.0",
            "10.20.0.0/33",
            "10.020.0.0/24",
            "300.0.0.0/8",
            "fd00:::/64",
            "fd00::/129",
            "eth 1",
            "eth1/24",
            "")) {
      assertThatThrownBy(() -> NetworkSelector.parse("eth0," + term))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("storage network '" + term + "'");
    }
  }

  @Test
  void aRangeMatchesExactlyTheAddressesThatShareItsPrefix() throws Exception {
    Random random = new Random(1);
    for (int round = 0; round < 2000; round++) {
      byte[] bytes = new byte[random.nextBoolean() ? 4 : 16];
      random.nextBytes(bytes);
      int prefix = random.nextInt(bytes.length * 8 + 1);
      String range = InetAddress.getByAddress(bytes).getHostAddress() + "/" + prefix;
      int flipped = random.nextInt(bytes.length * 8);
      bytes[flipped / 8] ^= (byte) (0x80 >>> (flipped % 8));
      LocalAddress other = new LocalAddress("eth0", InetAddress.getByAddress(bytes), 1500, true);

      assertThat(NetworkSelector.parse(range).orElseThrow().matches(List.of(other), false))
          .as("%s in %s", other, range)
          .hasSize(flipped >= prefix ? 1 : 0);
    }
  }

  @Test
  void anyTextIsAcceptedOrRefusedWithAReason() {
    Random random = new Random(2);
    String alphabet = "019af.:/,*e %[\\";
    for (int round = 0; round < 20_000; round++) {
      StringBuilder text = new StringBuilder();
      random
          .ints(random.nextInt(12), 0, alphabet.length())
          .forEach(it -> text.append(alphabet.charAt(it)));
      try {
        NetworkSelector.parse(text.toString())
            .ifPresent(it -> assertThat(MACHINE).containsAll(it.matches(MACHINE, false)));
      } catch (IllegalArgumentException refused) {
        assertThat(refused).hasMessageStartingWith("storage network '");
      }
    }
  }

  @Test
  void theLoopbackAddressOfThisMachineIsFound() throws Exception {
    assertThat(NetworkSelector.parse("lo").orElseThrow().matches(LocalAddress.all(), false))
        .extracting(LocalAddress::host)
        .contains("127.0.0.1");
  }
}
