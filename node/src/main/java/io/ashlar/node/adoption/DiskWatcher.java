package io.ashlar.node.adoption;

import io.ashlar.guard.RareLog;
import io.ashlar.guard.ThreadFailures;
import io.ashlar.node.pool.AttachedClaim;
import io.ashlar.node.pool.DeclaredDisks;
import io.ashlar.node.pool.DiskChanges;
import io.ashlar.node.pool.DiskRouter;
import io.ashlar.store.DiskIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/**
 * Adds the declared and claimed disks, and reads labels to find other nodes' disks. Has its own
 * thread.
 */
public final class DiskWatcher implements AutoCloseable {
  private static final RareLog RARE = new RareLog(LoggerFactory.getLogger(DiskWatcher.class));
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** A node that has disks seldom adopts more, and should not keep other devices awake. */
  private static final int INTERVALS_WITH_DISKS = 30;

  private static final int INTERVALS_UNTIL_RETRY = 15;

  private final DeclaredDisks declared;
  private final Handover handover;
  private final DiskRouter disks;
  private final Optional<Path> claims;
  private final ClaimWatcher claim;
  private final DiskReporter reporter;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("disk-watcher").daemon().factory());
  private long intervals;
  private Optional<String> attempted = Optional.empty();
  private boolean applied;
  private boolean randomPending;

  /**
   * @param claims where holder pods announce pool claims, if the node takes any
   * @param formatRandom whether the filter also takes devices that hold only random bytes
   */
  public DiskWatcher(
      DeclaredDisks declared,
      Optional<Path> claims,
      boolean formatRandom,
      Handover handover,
      DiskReporter reporter) {
    this.randomPending = formatRandom;
    this.claims = claims;
    this.claim = new ClaimWatcher(handover, declared.classes());
    this.declared = declared;
    this.handover = handover;
    this.disks = new DiskRouter(declared.classes());
    this.reporter = reporter;
  }

  public void start() {
    var _ =
        thread.scheduleWithFixedDelay(
            ThreadFailures.repeatable(this::look), 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void look() {
    try {
      if (claims.isPresent()) {
        reporter.claim(claim.step(AttachedClaim.find(claims.get()), reporter.newClaim()));
      }
      if (randomPending) {
        randomPending = !new RandomDevices(handover, disks).format();
      }
      boolean changed = applyDeclaration();
      Set<Path> own =
          disks.list().stream()
              .map(DiskRouter.Listed::disk)
              .filter(it -> it.state() != DiskChanges.State.LEFT_OUT)
              .map(DiskChanges.View::path)
              .collect(Collectors.toSet());
      if (intervals++ % INTERVALS_WITH_DISKS == 0 || own.isEmpty() || changed) {
        reporter.foreign(
            handover.settings().labelled(handover.declared().get(), own).values().stream()
                .filter(it -> it.cluster().equals(handover.cluster()))
                .filter(it -> !it.node().equals(handover.self()))
                .map(DiskIdentity::diskId)
                .collect(Collectors.toCollection(TreeSet::new)));
      }
    } catch (IOException | RuntimeException failed) { // an escaping one would end the schedule
      RARE.warn("look", "event=disks_not_listed reason=\"{}\"", failed.toString());
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns whether the annotation has changed. */
  private boolean applyDeclaration() throws InterruptedException {
    Optional<String> annotation = reporter.declared();
    boolean changed = !annotation.equals(attempted);
    if (annotation.isPresent()
        && (changed || (!applied && intervals % INTERVALS_UNTIL_RETRY == 0))) {
      String problem = declared.apply(annotation.get());
      attempted = annotation;
      applied = problem.isEmpty();
      reporter.declarationProblem(problem);
    }
    return changed;
  }

  @Override
  public void close() {
    thread.shutdown();
  }
}
