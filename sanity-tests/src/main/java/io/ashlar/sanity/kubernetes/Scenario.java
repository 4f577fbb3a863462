package io.ashlar.sanity.kubernetes;

import java.io.IOException;

/**
 * One story in the cluster; it leaves nothing of its own behind.
 *
 * @param full whether it is told in the full run only
 * @param needsMachines whether it powers nodes off or acts on them otherwise, which only our test
 *     cluster allows
 */
record Scenario(String name, boolean full, boolean needsMachines, Story story) {
  Scenario(String name, boolean full, Story story) {
    this(name, full, false, story);
  }

  static Scenario onMachines(String name, boolean full, Story story) {
    return new Scenario(name, full, true, story);
  }

  /** What happens; throws what was wrong. */
  @FunctionalInterface
  interface Story {
    void tell() throws IOException, InterruptedException;
  }
}
