package io.ashlar.cli.view;

import io.ashlar.model.ByteSizes;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Shows progress: redrawn in place on a terminal, and as occasional lines elsewhere. */
public final class ProgressLine implements AutoCloseable {
  private static final int BAR_CHARACTERS = 30;
  private static final Duration LOG_INTERVAL = Duration.ofSeconds(2);
  private static final Duration REDRAW_INTERVAL = Duration.ofMillis(100);

  private final PrintWriter out;
  private final LongSupplier nanos;
  private final long createdNanos;
  private final boolean terminal = Terminal.console().isPresent();
  private String shown = "";
  private String latest = "";
  private long shownAtNanos;
  private long startNanos;
  private long startDone = -1;

  public ProgressLine(PrintWriter out) {
    this(out, System::nanoTime);
  }

  public ProgressLine(PrintWriter out, LongSupplier nanos) {
    this.nanos = nanos;
    this.out = out;
    this.createdNanos = nanos.getAsLong();
  }

  /** Puts a bar before the text, on a terminal only. */
  static String withBar(double fraction, String text) {
    if (Terminal.console().isEmpty()) {
      return text;
    }
    int filled = (int) (BAR_CHARACTERS * Math.clamp(fraction, 0, 1));
    return "[" + "#".repeat(filled) + ".".repeat(BAR_CHARACTERS - filled) + "] " + text;
  }

  static String time(long seconds) {
    if (seconds < 120) {
      return seconds + " s";
    }
    return seconds < 3600
        ? seconds / 60 + " min"
        : "%d h %d min".formatted(seconds / 3600, seconds / 60 % 60);
  }

  /** Progress in bytes, with the mean rate since the first call and the time left. */
  public void transfer(String label, long doneBytes, long totalBytes) {
    transfer(label, doneBytes, totalBytes, doneBytes);
  }

  /**
   * Progress of one of several transfers.
   *
   * @param movedBytes of all of them so far, which gives the rate
   */
  public void transfer(String label, long doneBytes, long totalBytes, long movedBytes) {
    double rate = rate(movedBytes);
    String line =
        withBar(
            (double) doneBytes / Math.max(1, totalBytes),
            "%s %s of %s".formatted(label, ByteSizes.text(doneBytes), ByteSizes.text(totalBytes)));
    show(
        line
            + (rate > 0 ? ", " + ByteSizes.text((long) rate) + "/s" : "")
            + eta(totalBytes - doneBytes, rate));
  }

  /** Progress in items, with the time left. */
  public void count(String label, long done, long total) {
    tally(
        withBar(
            (double) done / Math.max(1, total),
            "%d of %d %s%s".formatted(done, total, label, eta(total - done, rate(done)))));
  }

  /** Shows a counter. Without a terminal, work that ends quickly prints none. */
  public void tally(String line) {
    if (terminal || nanos.getAsLong() - createdNanos > LOG_INTERVAL.toNanos()) {
      show(line);
    }
  }

  private double rate(long done) {
    if (startDone < 0 || done < startDone) {
      startDone = done;
      startNanos = nanos.getAsLong();
    }
    return (done - startDone) * 1e9 / Math.max(1, nanos.getAsLong() - startNanos);
  }

  private static String eta(long left, double rate) {
    return left > 0 && rate > 0 ? ", about " + time((long) Math.ceil(left / rate)) + " left" : "";
  }

  public void show(String line) {
    latest = Terminal.printable(line);
    if (shown.isEmpty()
        || nanos.getAsLong() - shownAtNanos
            > (terminal ? REDRAW_INTERVAL : LOG_INTERVAL).toNanos()) {
      draw();
    }
  }

  /** For a line that no other follows for a while, and that must not be skipped. */
  public void showNow(String line) {
    show(line);
    draw();
  }

  private void draw() {
    if (!latest.equals(shown)) {
      out.print(terminal ? Terminal.overwriteLine(latest) : latest + "\n");
      out.flush();
      shown = latest;
      shownAtNanos = nanos.getAsLong();
    }
  }

  @Override
  public void close() {
    draw();
    if (terminal && !shown.isEmpty()) {
      out.println();
    }
  }
}
