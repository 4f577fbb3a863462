package io.ashlar.sanity.loops;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.sanity.fixture.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** fio on a node, with direct asynchronous I/O. */
final class Fio {
  private Fio() {}

  /** Returns the report's jobs, none of which has failed. The report stays in {@code work}. */
  static JsonNode run(TestCluster cluster, String node, Path work, String arguments)
      throws IOException, InterruptedException {
    Path output = work.resolve("fio.json");
    String command =
        "fio --output-format=json --output=%s --ioengine=libaio --direct=1 %s"
            .formatted(output, arguments);
    cluster.exec(Duration.ofMinutes(5), node, command.split(" "));
    JsonNode jobs = new ObjectMapper().readTree(output.toFile()).path("jobs");
    assertThat(jobs).isNotEmpty().allMatch(job -> job.path("error").asInt(-1) == 0);
    return jobs;
  }
}
