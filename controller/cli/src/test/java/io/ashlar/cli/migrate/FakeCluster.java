package io.ashlar.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.ashlar.cli.claim.ClaimBinding;
import io.ashlar.cli.claim.ClaimId;
import io.ashlar.cli.claim.ObjectApi;
import io.ashlar.cli.claim.Pending;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * An API server with the parts of Kubernetes that a migration depends on or is endangered by: the
 * volume binder and reclaimer, claim protection, a StatefulSet with its retention policy, and pods
 * that write or copy. A volume's data is the list of writes that it has.
 */
final class FakeCluster implements ObjectApi {
  static final ClaimId CLAIM = new ClaimId("shop", "data-db-1");
  static final String SET = "/apis/apps/v1/namespaces/shop/statefulsets/db";
  static final String CLAIMS = CLAIM.collection("persistentvolumeclaims");
  static final String PODS = CLAIM.collection("pods");
  static final String VOLUMES = "/api/v1/persistentvolumes";
  private static final YAMLMapper YAML = new YAMLMapper();

  private final Map<String, ObjectNode> objects = new TreeMap<>();
  private final Map<String, List<Integer>> data = new HashMap<>();
  private final List<Integer> acknowledged = new ArrayList<>();
  private final Random random;
  private int version;
  private int writesLeft = Integer.MAX_VALUE;
  private String failingPass = "none";
  private String forbidden = "none";

  /** The StatefulSet db has three pods, and each has a volume that is deleted with its claim. */
  FakeCluster(long seed) {
    random = new Random(seed);
    add(
        "/apis/storage.k8s.io/v1/storageclasses",
        "{metadata: {name: ashlar}, provisioner: csi.ashlar.io, reclaimPolicy: Delete}");
    add(
        "/apis/storage.k8s.io/v1/storageclasses",
        "{metadata: {name: fast}, provisioner: csi.ashlar.io, reclaimPolicy: Delete}");
    add(
        "/apis/apps/v1/namespaces/shop/statefulsets",
        """
        metadata: {name: db}
        spec:
          replicas: 3
          persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}
          volumeClaimTemplates: [{metadata: {name: data}}]
        """);
    settle();
  }

  /** The command dies after this many further writes, without seeing the last response. */
  void interruptAfter(int writes) {
    writesLeft = writes;
  }

  /** first, last or none. */
  void failPass(String pass) {
    failingPass = pass;
  }

  /** Admission rejects claims that contain this text. */
  void forbid(String text) {
    forbidden = text;
  }

  List<Integer> acknowledged() {
    return List.copyOf(acknowledged);
  }

  /** Empty once the volume is deleted. */
  List<Integer> data(String volume) {
    return List.copyOf(data.getOrDefault(volume, List.of()));
  }

  JsonNode get(String path) {
    return objects.containsKey(path) ? objects.get(path).deepCopy() : ObjectApi.object();
  }

  List<String> names(String collection) {
    return items(collection).stream().map(ObjectApi::name).toList();
  }

  void add(String collection, String yaml) {
    var _ = insert(collection, yaml(yaml));
  }

  void change(String path, String yaml) {
    merge(objects.get(path), yaml(yaml));
    touch(objects.get(path));
  }

  void remove(String path) {
    objects.remove(path);
  }

  void settle() {
    for (int i = 0; i < 60; i++) {
      tick();
    }
  }

  /** Runs some of the controllers, so that each lags behind at times. */
  void tick() {
    for (Runnable controller :
        List.<Runnable>of(
            this::runStatefulSet,
            this::runPods,
            this::runClaims,
            this::runVolumes,
            this::reclaim)) {
      if (random.nextBoolean()) {
        controller.run();
      }
    }
  }

  @Override
  public Optional<JsonNode> find(String path) {
    if (path.matches(".*/(pods|statefulsets|deployments|replicasets|storageclasses)")) {
      ObjectNode list = ObjectApi.object();
      list.putArray("items").addAll(items(path));
      return Optional.of(list.deepCopy());
    }
    return Optional.ofNullable(objects.get(path)).map(JsonNode::deepCopy);
  }

  @Override
  public JsonNode write(String method, String path, JsonNode body)
      throws Failure, Pending, InterruptedException {
    if (method.equals("POST") && path.startsWith(CLAIMS) && body.toString().contains(forbidden)) {
      throw new Failure(ExitCodes.FAILED, "denied by policy", "");
    }
    if (path.endsWith("?dryRun=All")) {
      return body;
    }
    ObjectNode object =
        objects.get(method.equals("POST") ? path + "/" + ObjectApi.name(body) : path);
    if (method.equals("POST")
        ? object != null
        : object == null
            || !object
                .at("/metadata/resourceVersion")
                .equals(
                    body.path(method.equals("PATCH") ? "metadata" : "preconditions")
                        .path("resourceVersion"))) {
      throw Pending.waitingFor("a conflict");
    }
    switch (method) {
      case "POST" -> object = insert(path, body.deepCopy());
      case "PATCH" -> merge(object, body);
      default -> terminate(path);
    }
    touch(object);
    JsonNode response = object.deepCopy();
    if (--writesLeft == 0) {
      throw new InterruptedException();
    }
    tick();
    return response;
  }

  @Override
  public String lastLogLine(String podPath, String container) {
    return "copying";
  }

  private void runStatefulSet() {
    JsonNode set = get(SET);
    for (int ordinal = 0; ordinal < 3; ordinal++) {
      String pod = PODS + "/db-" + ordinal;
      String claim = "data-db-" + ordinal;
      if (ordinal >= set.at("/spec/replicas").asInt()) {
        if (objects.containsKey(pod) && set.findPath("whenScaled").asText().equals("Delete")) {
          terminate(CLAIMS + "/" + claim);
        }
        terminate(pod);
        continue;
      }
      if (!objects.containsKey(CLAIMS + "/" + claim)) {
        add(
            CLAIMS,
            """
            metadata: {namespace: shop, name: %s, labels: {app: db, ashlar.io/replicas: "2"}}
            spec: {storageClassName: old, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            """
                .formatted(claim));
      }
      if (!objects.containsKey(pod)) {
        add(
            PODS,
            """
            metadata: {name: db-%d, ownerReferences: [{kind: StatefulSet, name: db, controller: true}]}
            spec: {volumes: [{persistentVolumeClaim: {claimName: %s}}]}
            """
                .formatted(ordinal, claim));
      }
    }
  }

  private void runPods() {
    for (ObjectNode pod : items(PODS)) {
      String name = ObjectApi.name(pod);
      List<JsonNode> claims =
          pod.findValuesAsText("claimName").stream().map(it -> get(CLAIMS + "/" + it)).toList();
      boolean running = pod.at("/status/phase").asText().equals("Running");
      if (running && name.equals("db-1")) { // also while it shuts down
        acknowledged.add(acknowledged.size());
        dataOf(claims.getFirst()).add(acknowledged.getLast());
      }
      if (ObjectApi.isTerminating(pod)) {
        remove(PODS + "/" + name);
      } else if (running && name.startsWith("ashlar-migrate")) {
        copy(name, claims);
      } else if (!pod.has("status")
          && claims.stream()
              .allMatch(it -> ClaimBinding.isBound(it) && !ObjectApi.isTerminating(it))) {
        change(
            PODS + "/" + name,
            "{spec: {nodeName: n1}, status: {phase: Running, containerStatuses: [{name: copy,"
                + " state: {running: {}}}]}}");
      }
    }
  }

  private void copy(String pod, List<JsonNode> targetAndSource) {
    boolean fails = pod.endsWith(failingPass);
    dataOf(targetAndSource.getFirst()).clear();
    if (!fails && targetAndSource.size() == 2) {
      dataOf(targetAndSource.getFirst()).addAll(dataOf(targetAndSource.getLast()));
    }
    change(
        PODS + "/" + pod,
        "status: {phase: %s, containerStatuses: [{name: copy, state: {terminated: {exitCode: %d, message: \"50%%\\nashlar: no space\"}}}]}"
            .formatted(fails ? "Failed" : "Succeeded", fails ? 1 : 0));
  }

  private List<Integer> dataOf(JsonNode claim) {
    return Objects.requireNonNull(data.get(ClaimBinding.volumeOf(claim)), "the volume is deleted");
  }

  private void runClaims() {
    for (ObjectNode claim : items(CLAIMS)) {
      String name = ObjectApi.name(claim);
      if (ObjectApi.isTerminating(claim)) {
        if (items(PODS).stream()
            .noneMatch(
                pod -> pod.has("status") && pod.findValuesAsText("claimName").contains(name))) {
          remove(CLAIMS + "/" + name);
        }
      } else if (ClaimBinding.volumeOf(claim).isEmpty()) {
        provision(claim);
      } else if (!ClaimBinding.isBound(claim)
          && get(VOLUMES + "/" + ClaimBinding.volumeOf(claim))
              .at("/spec/claimRef/uid")
              .equals(claim.at("/metadata/uid"))) {
        change(CLAIMS + "/" + name, "status: {phase: Bound}");
      }
    }
  }

  private void provision(JsonNode claim) {
    String uid = claim.at("/metadata/uid").asText();
    add(
        VOLUMES,
        """
        metadata: {name: pv-%s}
        spec:
          capacity: {storage: 1Gi}
          csi: {driver: %s}
          persistentVolumeReclaimPolicy: Delete
          claimRef: {namespace: shop, name: %s, uid: %s}
        """
            .formatted(
                uid,
                claim.at("/spec/storageClassName").asText().equals("old")
                    ? "other"
                    : "csi.ashlar.io",
                ObjectApi.name(claim),
                uid));
    data.put("pv-" + uid, new ArrayList<>());
    change(CLAIMS + "/" + ObjectApi.name(claim), "spec: {volumeName: pv-%s}".formatted(uid));
  }

  private void runVolumes() {
    for (ObjectNode volume : items(VOLUMES)) {
      JsonNode reference = volume.at("/spec/claimRef");
      String phase =
          get(CLAIMS + "/" + reference.path("name").asText())
                  .at("/metadata/uid")
                  .equals(reference.path("uid"))
              ? "Bound"
              : "Released";
      if (!volume.at("/status/phase").asText().equals(phase)) {
        change(VOLUMES + "/" + ObjectApi.name(volume), "status: {phase: %s}".formatted(phase));
      }
    }
  }

  /** Like a CSI provisioner, it trusts the volume's status. */
  private void reclaim() {
    for (ObjectNode volume : items(VOLUMES)) {
      if (volume.at("/status/phase").asText().equals("Released")
          && ClaimBinding.reclaimPolicy(volume).equals("Delete")) {
        remove(VOLUMES + "/" + ObjectApi.name(volume));
        data.remove(ObjectApi.name(volume));
      }
    }
  }

  private void terminate(String path) {
    if (path.contains("/configmaps/")) {
      remove(path);
    } else if (objects.containsKey(path) && !ObjectApi.isTerminating(objects.get(path))) {
      change(path, "metadata: {deletionTimestamp: now}");
    }
  }

  private ObjectNode insert(String collection, ObjectNode object) {
    touch(object);
    object.withObject("/metadata").put("uid", "u" + version);
    objects.put(collection + "/" + ObjectApi.name(object), object);
    return object;
  }

  private void touch(ObjectNode object) {
    object.withObject("/metadata").put("resourceVersion", Integer.toString(++version));
  }

  private List<ObjectNode> items(String collection) {
    return objects.entrySet().stream()
        .filter(it -> it.getKey().startsWith(collection + "/"))
        .map(Map.Entry::getValue)
        .toList();
  }

  /** RFC 7386. */
  private static void merge(ObjectNode object, JsonNode patch) {
    patch.forEachEntry((key, value) -> {
      if (value.isNull()) {
        object.remove(key);
      } else if (value.isObject()) {
        merge(object.withObjectProperty(key), value);
      } else {
        object.set(key, value.deepCopy());
      }
    });
  }

  private static ObjectNode yaml(String text) {
    try {
      return (ObjectNode) YAML.readTree(text);
    } catch (IOException invalid) {
      throw new UncheckedIOException(invalid);
    }
  }
}
