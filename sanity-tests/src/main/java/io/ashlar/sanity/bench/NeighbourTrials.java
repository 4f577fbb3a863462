package io.ashlar.sanity.bench;

import static io.ashlar.sanity.bench.Testbed.CLIENT;

import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** The cells in which a database shares its disks with another volume's load. */
final class NeighbourTrials {
  private static final String OTHER_CLIENT = "node2";

  /** The other load starts this much earlier than the measured one, and ends as much later. */
  private static final int MARGIN_SECONDS = 1;

  private static final List<String> COMMITS = List.of("--sync=dsync", "--thinktime=5ms");

  private final Testbed testbed;
  private final Subject subject;
  private Target remote;

  NeighbourTrials(Testbed testbed, Subject subject) {
    this.testbed = testbed;
    this.subject = subject;
  }

  Trial prepare(Cell cell) throws IOException, InterruptedException {
    Trial commits = load(testbed.target(subject), Workload.RANDOM_WRITE_1, COMMITS);
    return switch (cell) {
      case COMMIT_ALONE -> commits;
      case COMMIT_BESIDE_BULK -> beside(commits, bulk(local()));
      case COMMIT_BESIDE_REMOTE_BULK -> beside(commits, bulk(remote()));
      case COMMIT_BESIDE_REMOTE_RANDOM -> beside(commits, random(remote()));
      case BULK_ALONE -> bulk(remote());
      case BULK_BESIDE_COMMITS -> beside(bulk(remote()), commits);
      case RANDOM_ALONE -> random(remote());
      case RANDOM_BESIDE_COMMITS -> beside(random(remote()), commits);
      case PGBENCH_BESIDE_BULK -> {
        Pgbench server = testbed.database(subject);
        yield beside(seconds -> server.measure(1, seconds), bulk(remote()));
      }
      default -> throw new IllegalArgumentException(cell + " has no neighbour");
    };
  }

  /** An emulated disk holds one raw file, so that is its own neighbour. */
  private Target local() throws IOException, InterruptedException {
    return subject.isVolume() ? testbed.neighbour(subject) : testbed.target(subject);
  }

  private Target remote() throws IOException, InterruptedException {
    if (!subject.isVolume()) {
      return local();
    }
    if (remote == null) {
      DevCluster cluster = testbed.cluster(subject);
      CsiVolume volume =
          Testbed.volume(
              cluster, subject + "-remote", testbed.sizeBytes(), subject.replicas, CsiVolume.BLOCK);
      volume.unmount(CLIENT);
      volume.detach(CLIENT);
      volume.attach(OTHER_CLIENT);
      volume.mount(OTHER_CLIENT);
      remote = Testbed.device(cluster, volume, OTHER_CLIENT);
    }
    return remote;
  }

  private Trial bulk(Target target) {
    return load(target, Workload.SEQUENTIAL_WRITE, List.of("--iodepth=16"));
  }

  private Trial random(Target target) {
    return load(target, Workload.RANDOM_WRITE_32, List.of("--iodepth=128"));
  }

  private Trial load(Target target, Workload workload, List<String> options) {
    return seconds ->
        Bench.measureAtOnce(workload, target, testbed.sizeBytes(), seconds, options).withoutCpu();
  }

  private static Trial beside(Trial measured, Trial load) {
    return seconds -> measureBeside(measured, load, seconds);
  }

  private static Sample measureBeside(Trial inner, Trial outer, int seconds)
      throws IOException, InterruptedException {
    FutureTask<Sample> background = new FutureTask<>(() -> outer.run(seconds + 2 * MARGIN_SECONDS));
    Thread.ofVirtual().start(background);
    Thread.sleep(MARGIN_SECONDS * 1_000L);
    Sample measured = inner.run(seconds);
    try {
      var _ = background.get();
      return measured;
    } catch (ExecutionException failed) {
      throw new IOException("the neighbour's load failed", failed.getCause());
    }
  }
}
