package io.ashlar.node.host;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a daemon start beside a running one and take over from it. The successor asks by holding a
 * lock, so its request ends with its process. The launcher sets the properties.
 */
public final class Succession {
  /** Tells the launcher to stand by, in case the successor fails. */
  static final int EXIT_CODE = 98;

  private static final Logger LOG = LoggerFactory.getLogger(Succession.class);

  /** The seconds to wait before asking the running daemon to stop; negative for never. */
  private static final String DELAY_PROPERTY = "ashlar.takeOverAfter";

  private static final String STARTED_PROPERTY = "ashlar.startedFile";
  private static final String REQUEST_FILE = "successor";
  private static final Duration LOCK_POLL = Duration.ofMillis(20);
  private static final Duration REQUEST_POLL = Duration.ofSeconds(1);

  private Succession() {}

  /**
   * Waits for the state directory's lock without a time limit. Empty, at once, unless this daemon
   * was started to take over.
   */
  static Optional<FileLock> takeOver(Path stateDir, FileChannel stateLock) throws IOException {
    Long delay = Long.getLong(DELAY_PROPERTY);
    return delay == null ? Optional.empty() : Optional.of(takeOver(stateDir, stateLock, delay));
  }

  private static FileLock takeOver(Path stateDir, FileChannel stateLock, long delaySeconds)
      throws IOException {
    long askAt = System.nanoTime() + Duration.ofSeconds(delaySeconds).toNanos();
    boolean asked = delaySeconds < 0;
    try (FileChannel request = openRequest(stateDir)) {
      FileLock lock = stateLock.tryLock();
      while (lock == null) {
        if (!asked && System.nanoTime() - askAt >= 0 && request.tryLock() != null) {
          asked = true;
          LOG.info("event=takeover_requested");
        }
        Thread.sleep(LOCK_POLL);
        lock = stateLock.tryLock();
      }
      return lock;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for the running daemon", e);
    }
  }

  /**
   * The daemon has started, and ends when a successor asks for that.
   *
   * @param cannotExit whether a hung disk would keep the process, and so its lock
   */
  public static void started(Path stateDir, BooleanSupplier cannotExit) throws IOException {
    String marker = System.getProperty(STARTED_PROPERTY);
    if (marker != null) {
      Files.write(Path.of(marker), new byte[0]);
    }
    FileChannel request = openRequest(stateDir);
    Thread.ofPlatform().name("succession").daemon().start(() -> exitOnRequest(request, cannotExit));
  }

  private static void exitOnRequest(FileChannel request, BooleanSupplier cannotExit) {
    try (request) {
      while (!isHeld(request) || cannotExit.getAsBoolean()) {
        Thread.sleep(REQUEST_POLL);
      }
      LOG.info("event=handing_over");
      System.exit(EXIT_CODE);
    } catch (IOException failed) {
      LOG.warn("event=takeover_impossible reason=\"{}\"", failed.toString());
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean isHeld(FileChannel request) throws IOException {
    try (FileLock lock = request.tryLock()) {
      return lock == null;
    }
  }

  private static FileChannel openRequest(Path stateDir) throws IOException {
    return FileChannel.open(stateDir.resolve(REQUEST_FILE), CREATE, WRITE);
  }
}
