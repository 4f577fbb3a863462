package io.ashlar.cli.claim;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.client.ContainerImages;
import io.ashlar.cli.client.Kubernetes;
import io.ashlar.cli.client.binding.Document;
import io.ashlar.cli.client.binding.Urls;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.labels.IscsiExports;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The Kubernetes objects that serve a claim over iSCSI. An existing export keeps its identity and
 * password.
 */
public final class IscsiExport {
  public static final String LABEL = IscsiExports.LABEL;
  private static final String SERIAL = "ashlar.io/iscsi-serial";

  /** They make 16 characters, the most that Windows accepts. */
  private static final int PASSWORD_BYTES = 12;

  private final ObjectApi api;
  private final ClaimId claim;
  private final IscsiOptions options;
  private final String name;

  /** By the plural of their kind, in the order of creation. */
  private final ObjectNode objects = Kubernetes.template("iscsi-export");

  private final Map<String, JsonNode> existing = new HashMap<>();
  private final String serial;

  /** Checks the claim and composes the objects. Writes nothing. */
  public IscsiExport(ObjectApi api, String ashlarNamespace, ClaimId claim, IscsiOptions options)
      throws Failure, Pending, InterruptedException {
    this.api = api;
    this.claim = claim;
    this.options = options;
    this.name = IscsiExports.objectName(claim.name());
    requireServable();
    requireUnused();
    if (!options.secret().isEmpty()) {
      objects.remove("secrets");
    }
    for (Map.Entry<String, JsonNode> object : objects.properties()) {
      label(
          object
              .getValue()
              .withObject("/metadata")
              .put("name", name)
              .put("namespace", claim.namespace()));
      readExisting(object.getKey());
    }
    // Never reused: the data may have been rewound since an earlier export of the claim, whose
    // initiators must not reconnect.
    this.serial =
        existing("deployments")
            .at("/metadata/annotations")
            .path(SERIAL)
            .asText(UUID.randomUUID().toString().replace("-", ""));
    if (options.secret().isEmpty()) {
      composeSecret();
    }
    composeNetwork();
    composeDeployment(ashlarNamespace);
  }

  /** Of all objects, and the value of their {@link #LABEL}. */
  public String name() {
    return name;
  }

  public String secretName() {
    return options.secret().isEmpty() ? name : options.secret();
  }

  public String targetName() {
    return "iqn.2026-01.io.ashlar:%s.%.100s:%.8s"
        .formatted(claim.namespace(), claim.name(), serial);
  }

  public Document manifests() {
    ObjectNode list = ObjectApi.object().put("apiVersion", "v1").put("kind", "List");
    objects.forEach(list.putArray("items")::add);
    return new Document(list);
  }

  /** Can be repeated after an interruption. */
  public void apply() throws Failure, Pending, InterruptedException {
    for (Map.Entry<String, JsonNode> object : objects.properties()) {
      String plural = object.getKey();
      ObjectNode wanted = object.getValue().deepCopy();
      if (!existing.containsKey(plural)) {
        api.create(collection(plural), wanted);
        continue;
      }
      if (plural.equals("services") && !options.serviceType().equals("LoadBalancer")) {
        wanted
            .withObject("/spec")
            .putNull("loadBalancerSourceRanges")
            .putNull("externalTrafficPolicy");
      }
      var _ = api.write("PATCH", collection(plural) + "/" + name, wanted);
    }
  }

  /** The address of its load balancer; empty until one is assigned. */
  public Optional<String> address() throws Failure, Pending, InterruptedException {
    Optional<JsonNode> service = api.find(collection("services") + "/" + name);
    return service.map(it -> it.at("/status/loadBalancer/ingress/0/ip").textValue());
  }

  /** The node whose own address this is, so that it fails with the node, as with k3s's balancer. */
  public Optional<String> nodeWith(String address) throws Failure, Pending, InterruptedException {
    return api.list("/api/v1/nodes").stream()
        .filter(node -> node.at("/status/addresses").findValuesAsText("address").contains(address))
        .map(ObjectApi::name)
        .findFirst();
  }

  private void requireServable() throws Failure, Pending, InterruptedException {
    Optional<JsonNode> found = api.find(claim.path());
    if (found.isEmpty()) {
      throw new Failure(ExitCodes.NOT_FOUND, "there is no claim " + claim);
    }
    JsonNode spec = found.get().path("spec");
    if (!spec.path("volumeMode").asText().equals("Block")) {
      throw refusal("it holds a file system", "Use a claim with 'volumeMode: Block'.");
    }
    if (spec.path("accessModes").valueStream().anyMatch(it -> it.asText().endsWith("Many"))) {
      throw refusal(
          "its access mode would let two targets serve it at once",
          "Use a ReadWriteOncePod claim. Several initiators can share one target.");
    }
    // An unbound claim has no provisioner yet.
    String driver =
        found
            .get()
            .at("/metadata/annotations")
            .path("volume.kubernetes.io/storage-provisioner")
            .asText("csi.ashlar.io");
    if (!driver.equals("csi.ashlar.io")) {
      throw refusal("it belongs to " + driver, "Move it with 'ashlar migrate'.");
    }
  }

  private void requireUnused() throws Failure, Pending, InterruptedException {
    for (JsonNode pod : api.list(claim.collection("pods"))) {
      if (pod.at("/spec/volumes").findValuesAsText("claimName").contains(claim.name())
          && !pod.at("/status/phase").asText().matches("Succeeded|Failed")
          && !isOurs(pod)) {
        throw refusal("pod " + ObjectApi.name(pod) + " uses it", "Stop that workload first.");
      }
    }
  }

  private void readExisting(String plural) throws Failure, Pending, InterruptedException {
    Optional<JsonNode> found = api.find(collection(plural) + "/" + name);
    if (found.isPresent()) {
      if (!isOurs(found.get())) {
        throw refusal(
            "%s/%s exists, and is not part of an export".formatted(plural, name),
            plural.equals("secrets") ? "To use it for CHAP, add --secret " + name + "." : "");
      }
      existing.put(plural, found.get());
    }
  }

  private JsonNode existing(String plural) {
    return existing.getOrDefault(plural, ObjectApi.object());
  }

  private void composeSecret() {
    ObjectNode secret = objects.withObject("/secrets");
    if (existing.containsKey("secrets")) {
      secret.set("data", existing("secrets").get("data"));
      return;
    }
    byte[] random = new byte[PASSWORD_BYTES];
    new SecureRandom().nextBytes(random);
    Base64.Encoder base64 = Base64.getEncoder();
    secret
        .putObject("data")
        .put("username", base64.encodeToString("ashlar".getBytes(UTF_8)))
        .put("password", base64.encodeToString(Base64.getUrlEncoder().encode(random)));
  }

  private void composeNetwork() {
    ObjectNode policy = objects.withObject("/networkpolicies/spec");
    policy.withObject("/podSelector/matchLabels").put(LABEL, name);
    ArrayNode from = policy.withArray("/ingress/0/from");
    options.sources().forEach(cidr -> from.addObject().putObject("ipBlock").put("cidr", cidr));
    if (from.isEmpty()) {
      from.addObject().putObject("podSelector");
    }
    ObjectNode service = objects.withObject("/services/spec").put("type", options.serviceType());
    service.withObject("/ports/0").put("port", options.port());
    options
        .annotations()
        .forEach(
            (key, value) -> objects.withObject("/services/metadata/annotations").put(key, value));
    service.putObject("selector").put(LABEL, name);
    if (options.serviceType().equals("LoadBalancer")) {
      service.put("externalTrafficPolicy", "Local"); // keeps the source address for the policy
      options.sources().forEach(service.putArray("loadBalancerSourceRanges")::add);
    }
  }

  private void composeDeployment(String ashlarNamespace)
      throws Failure, Pending, InterruptedException {
    ObjectNode deployment = objects.withObject("/deployments");
    deployment.withObject("/metadata/annotations").put(SERIAL, serial);
    deployment.withObject("/spec/selector/matchLabels").put(LABEL, name);
    label(deployment.withObject("/spec/template/metadata"));
    ObjectNode pod = deployment.withObject("/spec/template/spec");
    pod.withObject("/volumes/0/persistentVolumeClaim").put("claimName", claim.name());
    pod.withObject("/volumes/1/secret").put("secretName", secretName());
    ObjectNode container = pod.withObject("/containers/0");
    ContainerImages.set(
        container, options.image().isEmpty() ? daemonImage(ashlarNamespace) : options.image());
    ArrayNode arguments =
        container.withArray("/args").add("--name=" + targetName()).add("--serial=" + serial);
    options.initiators().forEach(initiator -> arguments.add("--initiator=" + initiator));
  }

  private String daemonImage(String namespace) throws Failure, Pending, InterruptedException {
    String reason = "there is no DaemonSet ashlar-node in namespace " + namespace;
    try {
      Optional<JsonNode> daemons =
          api.find(
              "/apis/apps/v1/namespaces/%s/daemonsets/ashlar-node"
                  .formatted(Urls.encode(namespace)));
      if (daemons.isPresent()) {
        return daemons.get().at("/spec/template/spec/containers/0/image").asText();
      }
    } catch (Failure forbidden) {
      reason = forbidden.getMessage();
    }
    throw refusal(reason, "Name Ashlar's image with --image.");
  }

  private void label(ObjectNode metadata) {
    metadata.withObject("/labels").put("app.kubernetes.io/name", "ashlar-iscsi").put(LABEL, name);
  }

  private boolean isOurs(JsonNode object) {
    return object.at("/metadata/labels").path(LABEL).asText().equals(name);
  }

  private String collection(String plural) {
    String version = objects.get(plural).get("apiVersion").asText();
    return version.equals("v1")
        ? claim.collection(plural)
        : "/apis/%s/namespaces/%s/%s".formatted(version, claim.namespace(), plural);
  }

  private Failure refusal(String reason, String remedy) {
    return new Failure(
        ExitCodes.FAILED, "cannot serve claim %s: %s".formatted(claim, reason), remedy);
  }
}
