package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import java.io.PrintWriter;

/** Waits until all copies of a volume are in sync, and shows how far that is. */
final class SyncWait {
  private static final int BAR_CHARACTERS = 30;

  private final Api api;
  private final PrintWriter notes;
  private final boolean terminal = Terminal.console().isPresent();
  private String shown = "";

  SyncWait(Api api, PrintWriter notes) {
    this.api = api;
    this.notes = notes;
  }

  /** The volume as it is then. */
  JsonNode until(JsonNode volume) throws Failure, InterruptedException {
    JsonNode now = volume;
    while (!now.path("state").asText().equals("Healthy")) {
      show(line(now));
      api.pauseUnlessOver(now.path("message").asText());
      now = api.get(VolumeCommands.path(volume.path("id").asText()));
    }
    if (!shown.isEmpty()) {
      show(line(now));
    }
    if (terminal && !shown.isEmpty()) {
      notes.println();
    }
    return now;
  }

  /** In its place on a terminal; elsewhere a line each, if there is news. */
  private void show(String line) {
    if (line.equals(shown)) {
      return;
    }
    if (terminal) {
      notes.print("\r" + line + " ".repeat(Math.max(0, shown.length() - line.length())));
    } else {
      notes.println(line);
    }
    notes.flush();
    shown = line;
  }

  /** Copies that are in sync fill their part of the bar; a resync fills a part of its own. */
  static String line(JsonNode volume) {
    long copies = VolumeView.copies(volume);
    double done = VolumeView.inSync(volume);
    long leftBytes = 0;
    long secondsLeft = 0;
    for (JsonNode copy : volume.path("copies")) {
      JsonNode resync = copy.path("resync");
      long left = resync.path("leftBytes").asLong();
      long all = left + resync.path("doneBytes").asLong();
      done +=
          all == 0 || copy.path("state").asText().equals("in-sync") ? 0 : 1 - (double) left / all;
      leftBytes += left;
      secondsLeft = Math.max(secondsLeft, resync.path("secondsLeft").asLong());
    }
    int filled = (int) (BAR_CHARACTERS * Math.min(1, done / copies));
    String bar = "#".repeat(filled) + ".".repeat(BAR_CHARACTERS - filled);
    String line = "[%s] %d of %d copies in sync".formatted(bar, VolumeView.inSync(volume), copies);
    return leftBytes == 0
        ? line
        : line + ", %s left, about %d s".formatted(Sizes.text(leftBytes), secondsLeft);
  }
}
