package io.ashlar.sanity.kubernetes;

import static io.ashlar.sanity.cluster.Report.line;
import static io.ashlar.sanity.cluster.Report.say;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * A pod that writes to a volume of its own and notes elsewhere what was acknowledged: a Deployment
 * of one, so that it comes back elsewhere when its node is lost.
 */
final class Writer {
  private static final long STATUS_SECONDS = 60;
  private static final long RUNNING_SECONDS = 180;

  private final Kube kube;
  private final String name;
  private final boolean block;
  private String podLabels = "";
  private String podSpec = "";
  private String accessMode = "ReadWriteOnce";
  private String environment = "";
  private String subPath = "";

  Writer(Kube kube, String name, boolean block) {
    this.kube = kube;
    this.name = name;
    this.block = block;
  }

  /** A label of the pod, as {@code key: "value"}. */
  Writer labelled(String label) {
    podLabels += ", " + label;
    return this;
  }

  /** Starts on this node, and gives Kubernetes no reason to evict it when the node is lost. */
  Writer preferring(String node) {
    podSpec = Kube.preferring(node) + "\n      " + Kube.USUAL_TOLERATIONS;
    return this;
  }

  /** Runs on this node or nowhere, and writes slowly enough to leave an emulated node some CPU. */
  Writer onEmulated(String node) {
    podSpec +=
        "nodeSelector: {kubernetes.io/hostname: %s}\n      %s"
            .formatted(node, Kube.USUAL_TOLERATIONS);
    environment = "{name: PAUSE_MICROS, value: \"400000\"}";
    return this;
  }

  /** Runs without root, in a directory of the volume that only its fsGroup lets it write. */
  Writer inSubPathWithGroup(int group) {
    podSpec += "\n      securityContext: {runAsUser: 1000, fsGroup: %d}".formatted(group);
    subPath = ", subPath: inner";
    return this;
  }

  /** Leaves the processors to a scenario that needs writes, but no load. */
  Writer slowly() {
    environment = "{name: PAUSE_MICROS, value: \"50000\"}";
    return this;
  }

  Writer readWriteMany() {
    accessMode = "ReadWriteMany";
    return this;
  }

  /**
   * Makes claim and pod; returns when it writes.
   *
   * @param volumeClass storage class
   * @param size such as 256Mi
   */
  Writer start(String volumeClass, String size) throws IOException, InterruptedException {
    return start(volumeClass, size, "{}");
  }

  /**
   * @param labels of the claim, as YAML
   */
  Writer start(String volumeClass, String size, String labels)
      throws IOException, InterruptedException {
    kube.apply(claim(volumeClass, size, labels) + "---\n" + deployment());
    long start = System.nanoTime();
    double bound =
        kube.await(
            name + " is bound",
            RUNNING_SECONDS,
            () -> kube.field("pvc/" + name, ".status.phase").equals("Bound"));
    awaitWriting();

    say(
        line(
            "  %s: bound after %.1f s, written to after %.1f s, on %s",
            name, bound, (System.nanoTime() - start) / 1e9, node()));
    return this;
  }

  private void awaitWriting() throws IOException, InterruptedException {
    long before = kube.hasMachines() ? acks().count() : 0;
    kube.await(name + " writes", RUNNING_SECONDS, () -> acks().count() > before + 10);
  }

  private String claim(String volumeClass, String size, String labels) {
    return """
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: %s, labels: %s}
    spec:
      storageClassName: %s
      accessModes: [%s]
      volumeMode: %s
      resources: {requests: {storage: %s}}
    """
        .formatted(name, labels, volumeClass, accessMode, block ? "Block" : "Filesystem", size);
  }

  private String deployment() {
    String use = block ? "volumeDevices: [{name: data, devicePath: /data}]" : "";
    // Only scenarios with machines move the pod, and need a log that outlives it.
    String acks =
        kube.hasMachines()
            ? "hostPath: {path: /var/log/ashlar-acks, type: DirectoryOrCreate}"
            : "emptyDir: {}";
    String mount = block ? "" : "- {name: data, mountPath: /data" + subPath + "}";
    return """
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: %1$s, labels: {test: writer}}
    spec:
      replicas: 1
      strategy: {type: Recreate}
      selector: {matchLabels: {writer: %1$s}}
      template:
        metadata: {labels: {writer: %1$s, test: writer%5$s}}
        spec:
          %6$s
          terminationGracePeriodSeconds: 2
          containers:
            - name: writer
              image: %8$s
              imagePullPolicy: IfNotPresent
              args: [run, %2$s, /acks/%1$s]
              env: [%7$s]
              %3$s
              volumeMounts:
                - {name: acks, mountPath: /acks}
                %4$s
          volumes:
            - {name: data, persistentVolumeClaim: {claimName: %1$s}}
            - {name: acks, %9$s}
    """
        .formatted(
            name,
            dataPath(),
            use,
            mount,
            podLabels,
            podSpec,
            environment,
            Kube.image("writer"),
            acks);
  }

  private String dataPath() {
    return block ? "/data" : "/data/records";
  }

  String name() {
    return name;
  }

  Acks acks() throws IOException, InterruptedException {
    if (!kube.hasMachines()) {
      return Acks.parse(kube.kubectl("exec", pod(), "--", "cat", "/acks/" + name));
    }
    return Acks.read(
        Kube.NODES.stream()
            .map(node -> kube.onNode(node, "/var/log/ashlar-acks/" + name))
            .toList());
  }

  /** Waits briefly, since the kubelet may report a pod as running only after its first writes. */
  String pod() throws IOException, InterruptedException {
    AtomicReference<String> pod = new AtomicReference<>();
    kube.await(
        name + " runs",
        STATUS_SECONDS,
        () -> {
          pod.set(runningPod());
          return true;
        });
    return pod.get();
  }

  private String runningPod() throws IOException, InterruptedException {
    return kube.kubectl(
        "get",
        "pods",
        "-l",
        "writer=" + name,
        "--field-selector=status.phase=Running",
        "-o",
        "jsonpath={.items[0].metadata.name}");
  }

  String node() throws IOException, InterruptedException {
    return kube.field("pod/" + pod(), ".spec.nodeName");
  }

  String volume() throws IOException, InterruptedException {
    return kube.field("pvc/" + name, ".spec.volumeName");
  }

  /** Waits until it writes again, or goes on to, after this moment. */
  void awaitAcksSince(long millis, long seconds) throws IOException, InterruptedException {
    kube.await(name + " goes on writing", seconds, () -> acks().lastMillis() > millis + 1_000);
  }

  /** Everything that was acknowledged is there, and its container has never failed. */
  void verify() throws IOException, InterruptedException {
    Acks acknowledged = acks();
    List<Long> found =
        Stream.of(kube.kubectl("exec", pod(), "--", "/bin/writer", "dump", dataPath()).split("\n"))
            .filter(text -> !text.isBlank())
            .map(Long::parseLong)
            .toList();
    long missing = acknowledged.missingFrom(found);
    if (missing > 0) {
      throw new IOException(name + ": " + missing + " acknowledged records are not on the volume");
    }
    say(line("  %s: %d acknowledged records, none missing", name, acknowledged.count()));
  }

  /** Container restarts: the writer ends at the first error, and is started again then. */
  void verifyNoError() throws IOException, InterruptedException {
    String restarts = kube.field("pod/" + pod(), ".status.containerStatuses[0].restartCount");
    if (!restarts.equals("0")) {
      throw new IOException(
          name + " had an error: " + kube.kubectl("logs", pod(), "--previous", "--tail=5"));
    }
  }

  /** Runs the step while no pod uses the volume, and returns when a new pod writes. */
  void whileStopped(Callable<?> step) throws Exception {
    String volume = volume();
    kube.kubectl("scale", "deployment", name, "--replicas=0");
    kube.await(
        name + " is detached",
        RUNNING_SECONDS,
        () -> !kube.kubectl("get", "volumeattachments").contains(volume));
    step.call();
    kube.kubectl("scale", "deployment", name, "--replicas=1");
    awaitWriting();
  }

  void delete() throws IOException, InterruptedException {
    kube.kubectl("delete", "deployment", name, "--wait=true");
    kube.kubectl("delete", "pvc", name, "--wait=false");
  }
}
