package io.ashlar.sanity.soak;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Does what the status advises after one {@link Mishap}, until the status is OK. */
public final class Operator {
  /** A finding that ends sooner needs no operator. */
  private static final Duration PATIENCE = Duration.ofSeconds(12);

  /** The status has to stay OK for this long, since it follows the nodes' reports. */
  private static final Duration STEADY = Duration.ofSeconds(6);

  private static final Duration REPEAT_AFTER = Duration.ofSeconds(45);
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final Pattern REFUSED = Pattern.compile("Node (\\S+) cannot start");
  private static final Pattern AWAITED =
      Pattern.compile("A replica on (\\w+).* may be newer.*--lost-node");

  /** These remedy a lack of hardware, which no mishap causes. */
  private static final Set<String> UNUSED_VERBS = Set.of("disk add", "node drain");

  private final RetryingApi api;
  private final DevCluster cluster;
  private final Path top;
  private final Consumer<String> declareLoss;
  private final List<RestartingPod> pods;
  private final Map<String, Instant> firstSeen = new HashMap<>();
  private final Map<String, Instant> lastDone = new HashMap<>();
  private final Set<String> deleted = new TreeSet<>();

  /**
   * @param declareLoss is told the ID of a volume before advice that gives up some of its data
   */
  public Operator(
      RetryingApi api, Path top, List<RestartingPod> pods, Consumer<String> declareLoss) {
    this.pods = pods;
    this.api = api;
    this.cluster = api.cluster();
    this.top = top;
    this.declareLoss = declareLoss;
  }

  /** The arguments of the advised deletions of volumes. */
  public Set<String> deleted() {
    return deleted;
  }

  /** Every finding advises first to bring the original parts back, if they exist. */
  public void restoreOriginals(Mishap mishap) throws Exception {
    Set<String> nodes = new TreeSet<>(mishap.machines());
    nodes.remove(Mishap.CONTROLLER);
    api.faults().note("ADVICE: the original parts return to " + nodes);
    for (String node : nodes) {
      switchOff(cluster, node);
    }
    mishap.undo(cluster);
    for (String node : nodes) {
      cluster.act("start", node);
    }
  }

  /** Gracefully, if its daemon runs. */
  public static void switchOff(DevCluster cluster, String machine)
      throws IOException, InterruptedException {
    try {
      cluster.act("shutdown", machine);
    } catch (IOException noDaemon) {
      cluster.act("poweroff", machine);
    }
  }

  /** Acts only while all these nodes run or have said why they cannot. */
  public void repair(List<String> nodes) throws Exception {
    Instant end = Instant.now().plus(TIMEOUT);
    Instant lastProblem = Instant.now();
    while (Instant.now().isBefore(lastProblem.plus(STEADY))) {
      Thread.sleep(2_000);
      JsonNode status = api.get("/status");
      List<JsonNode> findings = lasting(status.path("findings"));
      Set<String> absent = new TreeSet<>(nodes);
      for (JsonNode node : api.get("/nodes").path("items")) {
        if (node.path("reachable").asBoolean()) {
          absent.remove(node.path("name").asText());
        }
      }
      if (status.path("health").asText().equals("ok") && absent.isEmpty()) {
        continue;
      }
      if (Instant.now().isAfter(end)) {
        throw new AssertionError(
            "the advice does not lead to OK. Absent: %s, status: %s".formatted(absent, status));
      }
      follow(findings, absent);
      lastProblem = Instant.now();
    }
  }

  private List<JsonNode> lasting(JsonNode findings) {
    List<JsonNode> lasting = new ArrayList<>();
    Map<String, Instant> before = Map.copyOf(firstSeen);
    firstSeen.clear();
    for (JsonNode finding : findings) {
      String code = finding.path("code").asText();
      if (!before.containsKey(code)) {
        api.faults().note("FINDING %s: %s".formatted(code, finding.path("message").asText()));
      }
      Instant since = before.getOrDefault(code, Instant.now());
      firstSeen.put(code, since);
      if (!finding.path("severity").asText().equals("info")
          && Instant.now().isAfter(since.plus(PATIENCE))) {
        lasting.add(finding);
      }
    }
    return lasting;
  }

  /** One step. While a node is absent, only a step that can bring it back. */
  private void follow(List<JsonNode> findings, Collection<String> absent) throws Exception {
    for (JsonNode finding : findings) {
      if (repairsMachine(finding)) {
        return;
      }
    }
    // Of each finding the first action, and a last resort only after those.
    for (int rank = 0; rank < 4; rank++) {
      for (JsonNode finding : findings) {
        JsonNode action = finding.path("actions").path(rank);
        String verb = action.path("verb").asText();
        boolean fits = absent.isEmpty() || verb.equals("cluster set-id");
        if (fits
            && !verb.isEmpty()
            && !UNUSED_VERBS.contains(verb)
            && isDue(action.path("command").asText())) {
          carryOut(finding, action);
          return;
        }
      }
    }
  }

  private boolean isDue(String step) {
    if (Instant.now().isBefore(lastDone.getOrDefault(step, Instant.EPOCH).plus(REPEAT_AFTER))) {
      return false;
    }
    lastDone.put(step, Instant.now());
    firstSeen.replaceAll((_, _) -> Instant.now());
    return true;
  }

  /** The advice for disks that are lost for good is to change files in the state directory. */
  private boolean repairsMachine(JsonNode finding) throws Exception {
    String message = finding.path("message").asText();
    Matcher refused = REFUSED.matcher(message);
    boolean stale = message.contains("create the file \"accept-stale-disks\"");
    boolean missing = message.contains("delete the file \"disks\"");
    if (!refused.find() || !(stale || missing) || !isDue(refused.group())) {
      return false;
    }
    String node = refused.group(1);
    Path state = cluster.folder(node).resolve("state");
    api.faults().note("ADVICE: %s starts with %s disks".formatted(node, stale ? "stale" : "blank"));
    cluster.act("poweroff", node);
    if (stale) {
      Files.writeString(state.resolve("accept-stale-disks"), "");
    } else {
      Files.deleteIfExists(state.resolve("disks"));
      Files.deleteIfExists(state.resolve("disk-orders"));
    }
    cluster.act("start", node);
    return true;
  }

  private void carryOut(JsonNode finding, JsonNode action) throws InterruptedException {
    api.faults().note("ADVICE: " + action.path("command").asText());
    List<String> words = new ArrayList<>(List.of(action.path("verb").asText().split(" ")));
    action.path("arguments").forEach(it -> words.add(it.asText()));
    if (!action.path("warning").asText().isEmpty()) {
      boolean ofOneVolume = words.getFirst().equals("volume");
      for (JsonNode volume : finding.path("volumes")) {
        String id = volume.path("id").asText();
        if (!ofOneVolume || words.contains(id) || words.contains(volume.path("name").asText())) {
          declareLoss.accept(id);
        }
      }
    }
    if (action.path("verb").asText().equals("volume delete")) {
      deleted.add(words.get(2));
    }
    try {
      confirmAndRun(words);
    } catch (
        IOException refused) { // the cause may have ended since; otherwise the repair times out
      api.faults().note("The advice was refused: " + refused.getMessage());
      if (refused.getMessage().matches("(?s).*: (detach|unpublish) it.*")) {
        stopPodOf(words.get(2));
      }
    }
  }

  /** The operator repeats the refused step later. */
  private void stopPodOf(String volumeId) throws InterruptedException {
    Instant end = Instant.now().plus(REPEAT_AFTER);
    for (RestartingPod pod : pods) {
      if (pod.volumeId().equals(volumeId)) {
        api.faults().note("ADVICE: the pod of " + pod.name + " is stopped");
        var _ = pod.stop(() -> Instant.now().isBefore(end));
      }
    }
  }

  private void confirmAndRun(List<String> words) throws IOException, InterruptedException {
    try {
      String output = cluster.cli(top, words.toArray(String[]::new));
      Matcher awaited = AWAITED.matcher(output);
      if (awaited.find() && !words.contains(awaited.group(1))) {
        // Every node runs, and the original disks are back if they exist.
        words.addAll(List.of("--lost-node", awaited.group(1)));
        confirmAndRun(words);
      } else if (output.contains("Add --yes --wait")) {
        words.addAll(List.of("--yes", "--wait"));
        confirmAndRun(words);
      }
    } catch (IOException failed) {
      if (words.contains("--yes") || !failed.getMessage().contains("--yes")) {
        throw failed;
      }
      words.add("--yes");
      confirmAndRun(words);
    }
  }
}
