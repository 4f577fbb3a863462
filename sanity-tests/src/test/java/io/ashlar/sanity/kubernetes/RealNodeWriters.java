package io.ashlar.sanity.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Two pods write through everything that happens to a real node: one without root, with fsGroup and
 * subPath, to a replicated file system, and one to a raw volume whose only replica is on that node.
 * Emulation makes starting them slow, so the tests share them.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class RealNodeWriters extends RealNodeScenario {
  static final int GROUP = 2000;

  final Writer app = writer("app", false).inSubPathWithGroup(GROUP);
  final Writer raw = writer("raw", true);

  private boolean started;

  final void startPods() throws Exception {
    if (started) {
      return;
    }
    install(false);
    createClass("single", "ashlar.io/replicas: '0'");
    app.start("ashlar", "256Mi");
    raw.start("single", "64Mi");
    started = true;
    requireSelectedFrontEnd(app);
    assertThat(volumes.nodesOfCopies(raw.volume())).containsExactly(GuestWorker.NAME);
    volumes.awaitInSync(app.volume(), "2/2", SETTLE.toSeconds());
  }

  @AfterAll
  final void stopPods() throws Exception {
    kube.kubectl("delete", "deployments", "--selector=test=writer", "--wait=false");
  }
}
