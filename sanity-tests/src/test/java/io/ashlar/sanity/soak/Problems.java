package io.ashlar.sanity.soak;

import static io.ashlar.sanity.cluster.Report.say;

import io.ashlar.sanity.cluster.Beside;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Collects the failures of a run, so that one does not hide the others. Thread-safe. */
public final class Problems {
  private final List<String> all = new ArrayList<>();
  private final RetryingApi api;
  private final Path logs;

  public Problems(RetryingApi api, Path logs) {
    this.api = api;
    this.logs = logs;
  }

  /**
   * Returns whether the work succeeded. Otherwise saves the stack trace and the cluster's state.
   */
  public boolean check(String what, Beside.Work work) {
    try {
      work.run();
      return true;
    } catch (Exception | Error failed) {
      save(logs.resolve("problem-" + add(what + ": " + failed)), failed);
      return false;
    }
  }

  /** Returns the problem's number. */
  public synchronized int add(String problem) {
    all.add(problem);
    api.faults().note("PROBLEM " + all.size() + ": " + problem);
    return all.size();
  }

  public synchronized List<String> all() {
    return List.copyOf(all);
  }

  private void save(Path file, Throwable failure) {
    try (PrintWriter out = new PrintWriter(Files.newBufferedWriter(file), true)) {
      failure.printStackTrace(out);
      for (String path : List.of("/status", "/operations", "/volumes", "/snapshots", "/backups")) {
        out.println(path + " " + api.get(path).toPrettyString());
      }
    } catch (Exception | AssertionError failed) {
      say(file + " is incomplete: " + failed);
    }
  }
}
