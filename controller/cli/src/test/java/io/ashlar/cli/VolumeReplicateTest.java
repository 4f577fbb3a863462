package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cli.CannedCommands.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VolumeReplicateTest {
  private static final String NODE = "{'reachable':true,'scheduling':'active'}";

  @TempDir Path folder;

  private static String volume(String id, int replicas, String state, String more) {
    return "{'id':'%s','name':'%1$s','replicas':%d,'state':'%s','message':'','copies':[],%s}"
        .formatted(id, replicas, state, more);
  }

  private static String soft(String id, int replicas, String state) {
    return volume(id, replicas, state, "'failureMode':'soft'");
  }

  private static String list(String... items) {
    return "200 {'next':'','items':[" + String.join(",", items) + "]}";
  }

  private Result run(String options, String... responses) throws IOException {
    return CannedCommands.run(folder, "volume replicate " + options, responses);
  }

  /** METHOD and the last part of the path, for the requests about one volume. */
  private static List<String> changes(Result result) {
    return result.requests().stream()
        .filter(it -> it.contains("/volumes/"))
        .map(it -> it.replaceFirst(" .*/volumes/(\\w+).*", " $1"))
        .toList();
  }

  @Test
  void itRaisesOneReplicaAtATimeAndLowersNone() throws IOException {
    Result result =
        run(
            "--all --replicas 2",
            list(soft("a", 0, "Healthy"), soft("b", 3, "Healthy")),
            list(NODE, NODE, NODE),
            "200 " + soft("a", 1, "Degraded"),
            "200 " + soft("a", 1, "Healthy"),
            "200 " + soft("a", 2, "Degraded"));

    assertThat(result.exitCode()).as(result.error()).isZero();
    assertThat(changes(result)).containsExactly("PATCH a", "GET a", "PATCH a");
    assertThat(result.bodies().stream().filter(it -> !it.isEmpty()))
        .containsExactly(
            "{\"parameters\":{\"ashlar.io/replicas\":\"1\"}}",
            "{\"parameters\":{\"ashlar.io/replicas\":\"2\"}}");
  }

  @Test
  void aWitnessIsNoSecondNode() throws IOException {
    Result result =
        run(
            "--all",
            list(soft("a", 0, "Healthy")),
            list(NODE, "{'reachable':true,'scheduling':'active','computeOnly':true}"));

    assertThat(result.error()).contains("needs 2 storage nodes");
    assertThat(changes(result)).isEmpty();
  }

  @Test
  void pausingWritesNeedsConsent() throws IOException {
    String strict = volume("a", 0, "Healthy", "'failureMode':'hard','node':'n1'");
    String[] responses = {list(strict), list(NODE, NODE), "200 " + soft("a", 1, "Blocked")};

    Result refused = run("--all", responses);
    assertThat(refused.error()).contains("in sync: a", "--yes");
    assertThat(changes(refused)).isEmpty();
    assertThat(changes(run("--all --yes", responses))).containsExactly("PATCH a");
  }

  @Test
  void oneFailureDoesNotStopTheOthers() throws IOException {
    Result result =
        run(
            "--all",
            list(soft("a", 0, "Healthy"), soft("b", 0, "Healthy")),
            list(NODE, NODE),
            "409 {'code':'wrong-state','title':'Refused','detail':'busy','remedy':''}",
            "200 " + soft("b", 1, "Degraded"));

    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.error()).contains("volume a: Refused: busy", "1 of 2 volumes");
    assertThat(changes(result)).containsExactly("PATCH a", "PATCH b");
  }
}
