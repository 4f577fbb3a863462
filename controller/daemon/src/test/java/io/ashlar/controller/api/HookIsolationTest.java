package io.ashlar.controller.api;

import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ashlar.controller.TestCluster;
import io.ashlar.controller.csi.CsiRequests;
import io.ashlar.controller.platform.orchestrator.BackupEnvironment;
import io.ashlar.controller.platform.orchestrator.HookPods;
import io.ashlar.controller.platform.orchestrator.HookPods.HookPod;
import io.ashlar.model.VolumeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hooks that block, which the simulator's single thread cannot model. Namespace slow has them. */
final class HookIsolationTest {
  private final CountDownLatch released = new CountDownLatch(1);
  private final Map<String, String> marks = new ConcurrentSkipListMap<>();

  /** The timeout of each command that has started, by NAMESPACE COMMAND. */
  private final Map<String, Duration> started = new ConcurrentHashMap<>();

  private volatile String hanging = "freeze";

  @TempDir Path folder;
  private TestCluster cluster;
  private ApiClient api;

  private void start() throws Exception {
    cluster = TestCluster.in(folder, new Pods());
    cluster.node(1).enableMover();
    api = new ApiClient(cluster.apiSocket());
  }

  @AfterEach
  void stop() {
    released.countDown();
    api.close();
    cluster.close();
  }

  private String attached(String namespace) {
    String id =
        cluster
            .csi()
            .createVolume(
                CsiRequests.volumeNamed(namespace)
                    .putParameters("ashlar.io/replicas", "0")
                    .putParameters("csi.storage.k8s.io/pvc/namespace", namespace)
                    .putParameters("csi.storage.k8s.io/pvc/name", "data")
                    .build())
            .getVolume()
            .getVolumeId();
    cluster.csi().controllerPublishVolume(CsiRequests.publish(id, "node-1"));
    cluster.node(1).openCoordinator(id);
    return id;
  }

  private void put(String path, String body) throws Exception {
    await(() -> api.ask("PUT", path, body.replace('\'', '"')).status() < 300);
  }

  private int snapshots(String volume) throws Exception {
    return api.get("/snapshots?volume=" + volume).body().path("items").size();
  }

  @Test
  void aHungHookDelaysNoOtherNamespace() throws Exception {
    start();
    String slow = attached("slow");
    String swift = attached("swift");
    put("/schedules/all", "{'cron':'@every 2s','volumes':['*']}");

    await(() -> snapshots(swift) >= 3);
    await(() ->
        api.get("/schedules/all").text("message").equals("slow/data: its hooks are still running"));
    assertThat(snapshots(slow)).isZero();

    released.countDown();
    await(() -> snapshots(slow) >= 2);
    assertThat(started).containsKey("slow thaw");
  }

  @Test
  void aGroupResumesOtherNamespacesAndBoundsItsHooks() throws Exception {
    hanging = "thaw";
    start();
    List.of("a", "slow", "swift").forEach(this::attached);
    put("/schedules/all", "{'cron':'@every 2s','volumes':['*'],'group':true}");

    await(() -> started.keySet().containsAll(List.of("a thaw", "slow thaw", "swift thaw")));
    assertThat(started.values()).allMatch(it -> it.toSeconds() <= 30);
  }

  @Test
  void aHungLeftoverDelaysNoOtherPostHook() throws Exception {
    hanging = "thaw";
    marks.putAll(Map.of("slow", "old", "swift", "old"));
    start();

    await(() -> started.containsKey("slow thaw") && !marks.containsKey("swift"));
    assertThat(marks).containsOnlyKeys("slow");
  }

  @Test
  void skippedHooksAreNotedInTheBackupAndAnEvent() throws Exception {
    start();
    String volume = attached("unbound");
    put("/backup-targets/offsite", "{'url':'file:///backup'}");
    put("/schedules/all", "{'cron':'@every 2s','volumes':['*'],'target':'offsite'}");

    await(() -> !api.get("/backups").body().path("items").isEmpty());
    assertThat(api.get("/backups").body().at("/items/0/hookFailure").asText())
        .contains("unbound/app were skipped", "ashlar-hooks");
    await(() -> api.get("/events?volume=" + volume).body().toString().contains("HookSkipped"));
    assertThat(started).isEmpty();
  }

  /** One pod in each namespace. */
  private final class Pods implements HookPods, BackupEnvironment {
    private static HookPod pod(String namespace) {
      return new HookPod(
          namespace,
          "app",
          namespace,
          "app",
          Map.of(PRE, "freeze", POST, "thaw", TIMEOUT, "5m"),
          !namespace.equals("unbound"));
    }

    @Override
    public List<HookPod> using(String namespace, String claim) {
      return List.of(pod(namespace));
    }

    @Override
    public List<HookPod> marked() {
      return marks.keySet().stream().map(Pods::pod).toList();
    }

    @Override
    public Optional<String> markOf(HookPod pod) {
      return Optional.ofNullable(marks.get(pod.uid()));
    }

    @Override
    public void mark(HookPod pod, String token) {
      marks.put(pod.uid(), token);
    }

    @Override
    public void unmark(HookPod pod, String token) {
      marks.remove(pod.uid(), token);
    }

    @Override
    public Optional<String> exec(HookPod pod, List<String> command, Duration timeout) {
      started.put(pod.namespace() + " " + command.getLast(), timeout);
      if (pod.namespace().equals("slow") && command.getLast().equals(hanging)) {
        Uninterruptibles.awaitUninterruptibly(released);
      }
      return Optional.empty();
    }

    @Override
    public Optional<HookPods> hookPods() {
      return Optional.of(this);
    }

    @Override
    public Map<String, String> secret(String name) {
      return Map.of();
    }

    @Override
    public List<VolumeId> claimedVolumes(String namespace, String selector) {
      return List.of();
    }
  }
}
