package io.ashlar.sanity.guest;

import static io.ashlar.sanity.fixture.Checkout.TOP;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.fixture.Scenario;
import io.ashlar.sanity.fixture.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

@Scenario
final class GuestNetworkTest {

  @Test
  void twoGuestsReachEachOtherAndHaveAnNfsClient() throws Exception {
    GuestImage image = GuestImage.of(TOP, "6.12", "amd64");
    TestCluster cluster = TestCluster.start(0);
    try (Guest first = Guest.boot(cluster, "node1", image, List.of(), "");
        Guest second = Guest.boot(cluster, "node2", image, List.of(), "")) {
      assertThat(first.run("/run/busybox ping -c 1 $1", second.address()))
          .contains(" 0% packet loss");
      assertThat(second.run("modprobe nfsv4; cat /proc/filesystems")).contains("nfs4");
    }
  }
}
