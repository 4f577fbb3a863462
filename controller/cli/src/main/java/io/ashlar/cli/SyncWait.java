package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import java.io.PrintWriter;
import java.util.Set;

/** Waits until all copies of a volume are in sync, and shows how far that is. */
final class SyncWait {
  /** The states in which all replicas are in sync. */
  private static final Set<String> IN_SYNC = Set.of("Healthy", "OutOfSpace", "CorruptBlocks");

  private final Api api;
  private final PrintWriter notes;

  SyncWait(Api api, PrintWriter notes) {
    this.api = api;
    this.notes = notes;
  }

  /** The volume as it is then. */
  JsonNode until(JsonNode volume) throws Failure, InterruptedException {
    JsonNode now = volume;
    try (ProgressLine progress = new ProgressLine(notes)) {
      while (!isInSync(now)) {
        progress.show(line(now));
        api.pauseUnlessOver(now.path("message").asText());
        now = api.get(VolumeCommands.path(volume.path("id").asText()));
        progress.show(line(now));
      }
    }
    return now;
  }

  private static boolean isInSync(JsonNode volume) {
    String state = volume.path("state").asText();
    return IN_SYNC.contains(state)
        || (state.equals("DataLost") && VolumeView.inSync(volume) >= VolumeView.copies(volume));
  }

  /** Copies that are in sync fill their part of the bar; a resync fills a part of its own. */
  static String line(JsonNode volume) {
    long copies = VolumeView.copies(volume);
    double done = VolumeView.inSync(volume);
    long leftBytes = 0;
    long secondsLeft = 0;
    long rate = 0;
    for (JsonNode copy : volume.path("copies")) {
      JsonNode resync = copy.path("resync");
      long left = resync.path("leftBytes").asLong();
      long all = left + resync.path("doneBytes").asLong();
      done +=
          all == 0 || copy.path("state").asText().equals("in-sync") ? 0 : 1 - (double) left / all;
      leftBytes += left;
      rate += resync.path("bytesPerSecond").asLong();
      secondsLeft = Math.max(secondsLeft, resync.path("secondsLeft").asLong());
    }
    String line =
        "%s %d of %d copies in sync"
            .formatted(ProgressLine.bar(done / copies), VolumeView.inSync(volume), copies);
    if (leftBytes == 0) {
      return line;
    }
    line += ", " + Sizes.text(leftBytes) + " left";
    return rate == 0
        ? line
        : line + ", about %s at %s/s".formatted(ProgressLine.time(secondsLeft), Sizes.text(rate));
  }
}
