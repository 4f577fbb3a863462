package io.ashlar.sanity.space;

import static io.ashlar.sanity.fixture.Mounts.attachAndMount;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.PoolFiller;
import io.ashlar.sanity.fixture.TestCluster;
import io.ashlar.sanity.fixture.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A neighbour's snapshot fills the pool of node1, which has a disk of 1,280 MiB, under pods. */
public final class FullPoolSteps {
  /** The parameters of a volume whose only replica is in that pool. */
  public static final Map<String, String> IN_THE_POOL = Map.of("ashlar.io/hint-primary", "node1");

  private static final String NODE = "node1";

  /** Longer than the timeout that Ashlar's own tools get. */
  private static final Duration SHORTAGE = Duration.ofSeconds(55);

  /** Runs a shell script where a volume is mounted. */
  public interface Shell {
    String run(String script) throws Exception;
  }

  /** A pod that writes and closes files without syncing them. */
  public record Pod(CsiVolume volume, Path directory, Shell shell) {
    /** The files are copies of one in {@code scratch}, which also gets the writer's result. */
    void startWriting(String scratch) throws Exception {
      shell.run(
          """
          mkdir -p %1$s; cd %1$s; head -c 1M /dev/urandom >source
          (set -e; for i in $(seq 16); do cp source %2$s/$i; done; sync -f %2$s; touch done) \
            </dev/null >log 2>&1 &
          """
              .formatted(scratch, directory));
    }
  }

  private final TestCluster cluster;
  private final List<Pod> pods;
  private final Path scratch;
  private final CsiVolume neighbour;
  private final String snapshot;

  /**
   * @param scratch a directory outside the volumes, which the pods can write to
   */
  public FullPoolSteps(TestCluster cluster, List<Pod> pods, Path scratch) throws Exception {
    this.cluster = cluster;
    this.pods = pods;
    this.scratch = scratch;
    this.neighbour = CsiVolume.createOn(cluster, "neighbour", 400L << 20, NODE);
    attachAndMount(neighbour, NODE);
    cluster.exec(
        NODE,
        "sh",
        "-c",
        "head -c 380M /dev/urandom >$0; sync $0",
        neighbour.target(NODE).toString());
    this.snapshot = neighbour.takeSnapshot("held");
  }

  private String scratchOf(Pod pod) {
    return scratch.resolve(pod.volume.id()).toString();
  }

  public void fillThePool() throws Exception {
    PoolFiller.fill(cluster, neighbour, NODE);
  }

  /** Returns once the writes of every pod wait. */
  public void startWriters() throws Exception {
    for (Pod pod : pods) {
      pod.startWriting(scratchOf(pod));
    }
    for (Pod pod : pods) {
      cluster.awaitField("/volumes/" + pod.volume.id(), "state", "OutOfSpace");
    }
  }

  public void outlastTheTimeout() throws Exception {
    Thread.sleep(SHORTAGE);
    for (Pod pod : pods) {
      assertThat(pod.shell.run("cd %s; cat log; ls".formatted(scratchOf(pod))))
          .as("the writer has neither failed nor finished")
          .isEqualTo("log\nsource");
    }
  }

  public void deleteTheSnapshot() throws Exception {
    neighbour.deleteSnapshot(snapshot);
    for (Pod pod : pods) {
      Waits.await(
          "the writer has finished", () -> pod.shell.run("ls " + scratchOf(pod)).contains("done"));
      cluster.awaitField("/volumes/" + pod.volume.id(), "state", "Healthy");
    }
  }

  /** Call after a new mount, so that no file comes from the page cache. */
  public void assertEveryFileIsComplete() throws Exception {
    for (Pod pod : pods) {
      String compare =
          "for i in $(seq 16); do cmp %s/source %s/$i; done; echo compared"
              .formatted(scratchOf(pod), pod.directory);
      assertThat(pod.shell.run(compare)).isEqualTo("compared");
    }
  }
}
