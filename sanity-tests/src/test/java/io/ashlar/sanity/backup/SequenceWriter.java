package io.ashlar.sanity.backup;

import static io.ashlar.sanity.fixture.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.CsiVolume;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * An application that appends each number to one volume after the other, and syncs each. So at any
 * instant an earlier volume is ahead of a later one by at most one number.
 */
final class SequenceWriter {
  private final Site site;
  private final Map<String, String> key;
  private final List<CsiVolume> volumes = new ArrayList<>();

  /** Outside the volumes: each number that all of them have acknowledged, and when. */
  private final Path acknowledged;

  private final Path running;

  SequenceWriter(Site site, Path work, Map<String, String> key, List<String> names)
      throws Exception {
    this.site = site;
    this.key = key;
    acknowledged = Files.createTempFile(work, "acknowledged", "");
    running = Path.of(acknowledged + ".running");
    for (String name : names) {
      add(name);
    }
  }

  /** While it is stopped. */
  void add(String name) throws Exception {
    volumes.add(site.mount(name, CsiVolume.EXT4, key));
  }

  Path firstVolume() {
    return volumes.getFirst().target("node1");
  }

  private List<String> files() {
    return volumes.stream().map(it -> it.target("node1") + "/sequence").toList();
  }

  /** First completes the number that a crash has interrupted, and fills a new volume. */
  void startAfter(long number) throws Exception {
    Files.writeString(running, "");
    site.onNode(
        """
        for f in %1$s; do touch $f; seq $(($(wc -l <$f) + 1)) %2$d >>$f; sync $f; done
        (n=%2$d; while [ -e %3$s ]; do
          n=$((n + 1)); for f in %1$s; do echo $n >>$f; sync $f; done
          echo $n $(date +%%s%%3N) >>%4$s; sleep 0.2
        done; touch %3$s.ended) >%4$s.log 2>&1 &
        """,
        String.join(" ", files()), number, running, acknowledged);
    await("more writes", () -> lastAcknowledged() > number + 10);
  }

  /** Returns the last number. */
  long stop() throws Exception {
    Files.delete(running);
    await("the writer's end", () -> Files.deleteIfExists(Path.of(running + ".ended")));
    return lastAcknowledged();
  }

  void unmount() throws Exception {
    for (CsiVolume volume : volumes) {
      volume.unmount("node1");
    }
    detach();
  }

  void detach() throws Exception {
    for (CsiVolume volume : volumes) {
      volume.detach("node1");
    }
  }

  long lastAcknowledged() throws Exception {
    return Files.readAllLines(acknowledged).stream()
        .mapToLong(it -> Long.parseLong(it.split(" ")[0]))
        .max()
        .orElse(0);
  }

  long acknowledgedMillis(long number) throws Exception {
    return Files.readAllLines(acknowledged).stream()
        .filter(it -> it.startsWith(number + " "))
        .mapToLong(it -> Long.parseLong(it.split(" ")[1]))
        .findFirst()
        .orElseThrow();
  }

  /**
   * The last number in each volume. Asserts that none has a gap, and that they are of one instant.
   */
  List<Long> read() throws Exception {
    List<Long> last = new ArrayList<>();
    for (String file : files()) {
      String content = site.onNode("cat %s", file).strip();
      long count = content.lines().count();
      assertThat(content)
          .isEqualTo(
              LongStream.rangeClosed(1, count)
                  .mapToObj(Long::toString)
                  .collect(Collectors.joining("\n")));
      last.add(count);
    }
    assertThat(last.reversed()).isSorted();
    assertThat(last.getFirst() - last.getLast()).as("%s", last).isLessThanOrEqualTo(1);
    return last;
  }
}
