package io.ashlar.sanity.backup;

import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.fixture.Scenario;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** One cluster for a class of scenarios on raw volumes. */
@Scenario
abstract class BlockScenario {
  @TempDir static Path work;
  static Site site;

  @BeforeAll
  static void start(TestInfo test) throws Exception {
    site = new Site(work, test.getDisplayName(), 2, "--disk-size", "4G", "--tls");
    site.startS3();
  }

  static CsiVolume volume(String name, int mebibytes) throws Exception {
    CsiVolume.create(site, name, (long) mebibytes * Site.MIB, 1, CsiVolume.BLOCK);
    return mount(name);
  }

  static CsiVolume mount(String name) throws Exception {
    return site.mount(name, CsiVolume.BLOCK, Map.of());
  }

  static void scribble(CsiVolume volume, int atMib, int mebibytes) throws Exception {
    site.onNode(
        "dd if=/dev/urandom of=%s bs=1M seek=%d count=%d iflag=fullblock oflag=direct conv=fsync",
        volume.target("node1"), atMib, mebibytes);
  }

  static String checksum(CsiVolume volume) throws Exception {
    return site.onNode("dd if=%s bs=1M iflag=direct status=none | cksum", volume.target("node1"));
  }
}
