package io.ashlar.sanity.guest;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.DevCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("server")
final class GuestNetworkTest {
  @TempDir Path folder;

  @Test
  void twoGuestsReachEachOtherAndHaveAnNfsClient() throws Exception {
    Path top = Path.of(System.getProperty("ashlar.top", "..")).toRealPath();
    GuestImage image = GuestImage.of(top, "6.12", "amd64");
    try (DevCluster cluster = DevCluster.up(top, folder.resolve("c"), 0);
        Guest first = Guest.boot(cluster, "node1", image, List.of(), "");
        Guest second = Guest.boot(cluster, "node2", image, List.of(), "")) {
      assertThat(first.run("/run/busybox ping -c 1 $1", second.address()))
          .contains(" 0% packet loss");
      assertThat(second.run("modprobe nfsv4; cat /proc/filesystems")).contains("nfs4");
    }
  }
}
