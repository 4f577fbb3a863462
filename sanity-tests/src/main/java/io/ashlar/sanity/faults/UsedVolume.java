package io.ashlar.sanity.faults;

import static io.ashlar.sanity.cluster.Report.line;
import static io.ashlar.sanity.cluster.Report.say;
import static io.ashlar.sanity.cluster.Report.secondsSince;

import io.ashlar.sanity.cluster.Copies;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** A volume as a device under a {@link LedgerLoad}, on one node after the other. */
final class UsedVolume {
  /** Several of the controller's orphan sweeps. */
  private static final double SETTLE_SECONDS_MAX = 120;

  private static final long POLL_MILLIS = 100;

  private final DevCluster cluster;
  private final SplittableRandom random;
  private final String name;
  private final CsiVolume volume;
  private final int copiesWanted;
  private final Copies copies;
  private final Ledger ledger;

  private LedgerLoad.Pace pace = LedgerLoad.Pace.BUSY;

  /** Every request completes this soon after the last fault has ended. */
  private double answerSecondsMax = 60;

  private String consumer;
  private LedgerLoad load;

  /** Sessions whose device was taken from them while their machine could not be asked. */
  private final Map<String, LedgerLoad> fenced = new HashMap<>();

  private double longestStall;

  UsedVolume(
      DevCluster cluster,
      SplittableRandom random,
      String name,
      int mebibytes,
      int replicas,
      Map<String, String> parameters)
      throws InterruptedException {
    this.cluster = cluster;
    this.random = random;
    this.name = name;
    long bytes = (long) mebibytes << 20;
    this.volume = CsiVolume.create(cluster, name, bytes, replicas, CsiVolume.BLOCK, parameters);
    this.copiesWanted = replicas + 1;
    this.copies = new Copies(cluster, volume.id());
    this.ledger = new Ledger((int) (bytes / Ledger.BLOCK_BYTES));
  }

  /** From the next use on it is hardly written to. */
  UsedVolume lightly() {
    pace = LedgerLoad.Pace.LIGHT;
    return this;
  }

  UsedVolume steadily() {
    pace = LedgerLoad.Pace.STEADY;
    return this;
  }

  /** Limits its request rate from the next use on. */
  UsedVolume moderately() {
    pace = LedgerLoad.Pace.MODERATE;
    return this;
  }

  /** For a run that shares its machine, where a daemon's restart alone can take a minute. */
  UsedVolume withTimeout(Duration timeout) {
    answerSecondsMax = (double) timeout.toSeconds();
    return this;
  }

  String name() {
    return name;
  }

  String consumer() {
    return consumer;
  }

  long writes() {
    return ledger.writes();
  }

  double longestStall() {
    return longestStall;
  }

  /** Waits until its user is answered again, or has seen an error. */
  boolean fails() throws IOException, InterruptedException {
    boolean failed = !isAnswered();
    if (failed) {
      say("    " + failure());
    }
    return failed;
  }

  /** What was not flushed may be gone. */
  void powerLost() {
    ledger.powerLost();
  }

  private String failure() {
    return name + " on " + consumer + " saw an error: " + load.error().orElseThrow();
  }

  /** Since this was asked last. */
  double takeLongestStall() {
    return load.takeLongestSeconds();
  }

  private Path device() {
    return cluster.folder(consumer).resolve("dev").resolve(volume.id());
  }

  void use(String node) throws IOException, InterruptedException {
    volume.attach(node);
    volume.mount(node);
    consumer = node;
    load = LedgerLoad.start(ledger, device(), random, pace);
  }

  /** As when a pod ends on one node and begins on another. */
  void move(String next) throws IOException, InterruptedException {
    say(line("    %s moves from %s to %s", name, consumer, next));
    putAway();
    use(next);
  }

  /** As when its pod ends. */
  void putAway() throws IOException, InterruptedException {
    stopLoad();
    volume.unmount(consumer);
    volume.detach(consumer);
  }

  /** As when nobody hears of the node any more: it may go on writing for all anyone knows. */
  void takeAway(String next) throws IOException, InterruptedException {
    long started = System.nanoTime();
    String old = consumer;
    volume.detach(old);
    load.taken();
    fenced.put(old, load);
    final double detached = secondsSince(started);
    use(next);
    say(
        line(
            "    %s was taken from %s (%.1f s), is used on %s after %.1f s",
            name, old, detached, next, secondsSince(started)));
  }

  /**
   * Nothing is wrong any more: who was cut off learns that, everybody else goes on, and all copies
   * come in sync.
   *
   * @param beginsAnew the consumer's machine was switched off in between, or its user has rightly
   *     seen an error
   */
  void recover(boolean beginsAnew, String next) throws IOException, InterruptedException {
    for (Map.Entry<String, LedgerLoad> old : fenced.entrySet()) {
      old.getValue().end(answerSecondsMax);
      volume.unmount(old.getKey());
    }
    fenced.clear();
    if (beginsAnew) {
      load.end(answerSecondsMax);
      volume.unmount(consumer);
      volume.detach(consumer);
      use(next);
    }
    if (!isAnswered()) {
      throw new IOException(failure());
    }
    longestStall = Math.max(longestStall, load.takeLongestSeconds());
    awaitInSync();
    ledger.requireKept();
  }

  /** Waits until its coordinator has told that it counts all copies. */
  void awaitInSync() throws IOException, InterruptedException {
    var _ = copies.awaitInSync(consumer, copiesWanted);
  }

  /** Waits until requests are answered again, or one has failed: then it is false. */
  private boolean isAnswered() throws IOException, InterruptedException {
    long started = System.nanoTime();
    long before = ledger.writes();
    while (load.waitingSeconds() > 1 || ledger.writes() < before + 5L * pace.threads()) {
      if (load.error().isPresent()) {
        return false;
      }
      if (secondsSince(started) > answerSecondsMax) {
        throw new IOException(
            line("%s on %s: a request waits for %.1f s", name, consumer, load.waitingSeconds()));
      }
      Thread.sleep(POLL_MILLIS);
    }
    return true;
  }

  private void stopLoad() throws IOException, InterruptedException {
    load.end(answerSecondsMax);
    if (load.error().isPresent()) {
      throw new IOException(failure());
    }
  }

  /** Reads all of it, and compares the copies; the load stands still meanwhile. */
  void compare(List<String> nodes) throws IOException, InterruptedException {
    stopLoad();
    long stopped = System.nanoTime();
    LedgerLoad.readAll(ledger, device());
    Copies.awaitSampleAfter(stopped);
    copies.requireIdentical(awaitSettled(nodes));
    load = LedgerLoad.start(ledger, device(), random, pace);
  }

  /**
   * Waits until the wanted replicas are in sync and no other is left, and returns their nodes. A
   * node that returns after its replica was replaced holds stale data until garbage collection.
   */
  List<String> awaitSettled(List<String> nodes) throws IOException, InterruptedException {
    awaitInSync();
    long started = System.nanoTime();
    while (true) {
      List<String> holders = holders(nodes);
      int inSync = copies.inSync(consumer);
      if (holders.size() == copiesWanted && inSync == copiesWanted) {
        return holders;
      }
      if (secondsSince(started) > SETTLE_SECONDS_MAX) {
        throw new IOException(
            line(
                "%s has replicas on %s: %d in sync, %d wanted",
                name, holders, inSync, copiesWanted));
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  /** Those of these nodes that have a copy. */
  List<String> holders(List<String> nodes) throws IOException, InterruptedException {
    List<String> holders = new ArrayList<>();
    for (String node : nodes) {
      if (copies.isOn(node)) {
        holders.add(node);
      }
    }
    return holders;
  }

  /** Waits until its coordinator does without so many copies. */
  void awaitLost(int lost) throws IOException, InterruptedException {
    long started = System.nanoTime();
    while (copies.inSync(consumer) != copiesWanted - lost) {
      if (secondsSince(started) > answerSecondsMax) {
        throw new IOException(name + " still counts " + copies.inSync(consumer) + " copies");
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  String takeSnapshot(String as) throws InterruptedException {
    return volume.takeSnapshot(as);
  }

  void deleteSnapshot(String id) throws InterruptedException {
    volume.deleteSnapshot(id);
  }

  void giveBack() throws IOException, InterruptedException {
    putAway();
    volume.delete();
  }
}
