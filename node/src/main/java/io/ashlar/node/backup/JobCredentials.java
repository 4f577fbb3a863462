package io.ashlar.node.backup;

import io.ashlar.backup.BackupException;
import io.ashlar.control.v1.TargetAccess;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Passes renewed credentials from the controller to a running job. Thread-safe. */
final class JobCredentials {
  /** Outlasts a controller failover. */
  private static final Duration WAIT = Duration.ofMinutes(1);

  /** A response is reused this long, so that a series of refusals does not wait for one each. */
  private static final Duration FRESH = Duration.ofSeconds(5);

  private final boolean renewable;
  private TargetAccess current;
  private boolean wanted;
  private long freshUntilNanos = System.nanoTime();

  JobCredentials(TargetAccess target) {
    current = target;
    renewable = !target.equals(withCredentials(target, TargetAccess.getDefaultInstance()));
  }

  synchronized TargetAccess current() {
    return current;
  }

  /** The location whose credentials the job is waiting for; empty if it is not. */
  synchronized String wantedFor() {
    return wanted ? (current.getEndpoint() + " " + current.getUrl()).strip() : "";
  }

  /** Returns whether there are other credentials than the refused ones. Blocks. */
  synchronized boolean awaitOtherThan(TargetAccess refused) {
    if (renewable && current.equals(refused) && System.nanoTime() - freshUntilNanos >= 0) {
      wanted = true;
      long end = System.nanoTime() + WAIT.toNanos();
      try {
        while (wanted && end - System.nanoTime() > 0) {
          TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
        }
      } catch (InterruptedException interrupted) {
        throw BackupException.cancelled();
      }
    }
    return !current.equals(refused);
  }

  /** The job stays at its location, which must not get the credentials of another. */
  synchronized void renew(TargetAccess next) {
    boolean usable =
        next.getUrl().equals(current.getUrl())
            && next.getEndpoint().equals(current.getEndpoint())
            && !next.getWorkloadIdentity();
    TargetAccess renewed = usable ? withCredentials(current, next) : current;
    freshUntilNanos = System.nanoTime() + (renewed.equals(current) ? FRESH.toNanos() : 0);
    current = renewed;
    wanted = false;
    notifyAll();
  }

  /** Call when the job has ended. */
  synchronized void forget() {
    current = TargetAccess.getDefaultInstance();
    wanted = false;
  }

  private static TargetAccess withCredentials(TargetAccess target, TargetAccess from) {
    return target.toBuilder()
        .setAccessKeyId(from.getAccessKeyId())
        .setSecretAccessKey(from.getSecretAccessKey())
        .setSessionToken(from.getSessionToken())
        .setAzureAccount(from.getAzureAccount())
        .setAzureKey(from.getAzureKey())
        .setAzureSasToken(from.getAzureSasToken())
        .build();
  }
}
