package io.ashlar.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.cli.claim.ObjectApi;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class JobRunTest implements ObjectApi {
  /** By the last segment of their paths. */
  private final Map<String, JsonNode> objects = new HashMap<>();

  @Override
  public Optional<JsonNode> find(String path) {
    return Optional.ofNullable(objects.get(path.substring(path.lastIndexOf('/') + 1)));
  }

  @Override
  public JsonNode write(String method, String path, JsonNode body) {
    objects.put("job", body);
    return body;
  }

  @Override
  public String lastLogLine(String podPath, String container) {
    return "";
  }

  private void add(String name, String json) throws IOException {
    objects.put(name, new ObjectMapper().readTree(json.replace('\'', '"')));
  }

  private List<String> accountAndCpuLimit() throws Exception {
    new JobRun(
            this,
            "ashlar",
            new BenchSpec("bench", "fast", "", 1 << 30, Duration.ofSeconds(1), Map.of()))
        .start();
    JsonNode pod = objects.get("job").at("/spec/template/spec");
    return List.of(
        pod.path("serviceAccountName").asText(),
        pod.at("/containers/0/resources/limits/cpu").asText());
  }

  @Test
  void thePodUsesTheChartsAccountAndMeetsAQuota() throws Exception {
    add("storageclasses", "{'items':[{'metadata':{'name':'fast'},'provisioner':'csi.ashlar.io'}]}");
    add("ashlar-node", "{}");
    add("resourcequotas", "{'items':[{'spec':{'hard':{'pods':'100'}}}]}");
    assertThat(accountAndCpuLimit()).containsExactly("", "");
    add("ashlar-bench", "{}");
    add("resourcequotas", "{'items':[{'spec':{'hard':{'limits.cpu':'100'}}}]}");
    assertThat(accountAndCpuLimit()).containsExactly("ashlar-bench", "2");
  }
}
