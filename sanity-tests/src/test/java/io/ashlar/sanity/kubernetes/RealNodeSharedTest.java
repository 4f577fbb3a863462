package io.ashlar.sanity.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A pod on a ReadWriteMany claim, with the kernel's NFS client. */
final class RealNodeSharedTest extends RealNodeScenario {
  @Test
  void podKeepsWritingWhenTheServerLosesPower() throws Exception {
    install(false);
    createClass("native", "ashlar.io/node-selector: cpu=native");
    Writer web = writer("web", false).readWriteMany().start("native", "256Mi");
    String pod = web.pod();
    volumes.awaitInSync(web.volume(), "2/2", SETTLE.toSeconds());
    assertThat(kube.kubectl("exec", pod, "--", "grep", " /data ", "/proc/mounts")).contains("nfs4");
    String server = volumes.node(web.volume());
    assertThat(server).isIn("worker1", "worker2");

    kube.machine("poweroff", server);
    try {
      await(
          "the server has moved",
          () -> nodesOtherThan(server).contains(volumes.node(web.volume())));
      verify(web);
    } finally {
      kube.machine("start", server);
    }

    assertThat(web.pod()).isEqualTo(pod);
    web.verifyNoError();
    kube.kubectl("delete", "deployment/web", "pvc/web", "--wait=false");
  }
}
