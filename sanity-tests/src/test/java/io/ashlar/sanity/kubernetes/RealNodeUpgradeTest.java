package io.ashlar.sanity.kubernetes;

import org.junit.jupiter.api.Test;

/** The shortest scenario on a real node. */
final class RealNodeUpgradeTest extends RealNodeScenario {
  @Test
  void podKeepsWritingWhileTheNodePodIsReplaced() throws Exception {
    install(false);
    Writer app = writer("app", false).start("ashlar", "256Mi");
    requireSelectedFrontEnd(app);
    volumes.awaitInSync(app.volume(), "2/2", SETTLE.toSeconds());

    upgradeUnder(app);
  }
}
