package io.ashlar.cli.claim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class IscsiExportTest {
  private static final ClaimId CLAIM = new ClaimId("vms", "disk");
  private static final IscsiOptions DEFAULTS =
      new IscsiOptions(
          "ClusterIP", List.of(), List.of(), "", "ashlar", IscsiOptions.DEFAULT_PORT, Map.of());

  private final Map<String, JsonNode> stored = new HashMap<>();
  private final ObjectApi api =
      new ObjectApi() {
        @Override
        public Optional<JsonNode> find(String path) {
          return Optional.ofNullable(stored.get(path));
        }

        @Override
        public JsonNode write(String method, String path, JsonNode body) {
          stored.put(method.equals("POST") ? path + "/" + ObjectApi.name(body) : path, body);
          return body;
        }

        @Override
        public String lastLogLine(String podPath, String container) {
          return "";
        }
      };

  private ObjectNode createClaim(ClaimId id) {
    ObjectNode claim = ObjectApi.object();
    claim.putObject("metadata").put("uid", UUID.randomUUID().toString());
    stored.put(id.path(), claim);
    return claim.putObject("spec").put("volumeMode", "Block");
  }

  private IscsiExport export(IscsiOptions options) throws Exception {
    return new IscsiExport(api, "ashlar", CLAIM, options);
  }

  private void assertRefused(String reason) {
    assertThatThrownBy(() -> export(DEFAULTS)).hasMessageContaining(reason);
  }

  @Test
  void anExportKeepsItsPasswordAndIdentityWhenItsClaimIsReplaced() throws Exception {
    createClaim(CLAIM);
    IscsiExport first = export(DEFAULTS);
    JsonNode password = first.manifests().json().findValue("password");
    assertThat(password.binaryValue()).hasSize(16);
    assertThat(export(DEFAULTS).manifests().json().findValue("password")).isNotEqualTo(password);
    assertThat(export(DEFAULTS).targetName())
        .as("of a new export")
        .isNotEqualTo(first.targetName());
    createClaim(CLAIM);

    first.apply();
    assertThat(export(DEFAULTS).manifests()).isEqualTo(first.manifests());
  }

  @Test
  void theRestrictionsReachTheObjectsAndAnOwnSecretIsLeftOut() throws Exception {
    createClaim(CLAIM);
    JsonNode list =
        export(
                new IscsiOptions(
                    "LoadBalancer",
                    List.of("10.20.0.0/24"),
                    List.of("iqn.2000-01.example:a"),
                    "own",
                    "ashlar",
                    IscsiOptions.DEFAULT_PORT,
                    Map.of()))
            .manifests()
            .json();
    assertThat(list.path("items").findValuesAsText("kind"))
        .containsExactly("NetworkPolicy", "Service", "Deployment");
    assertThat(list.findValuesAsText("cidr")).containsExactly("10.20.0.0/24");
    assertThat(list.findValue("loadBalancerSourceRanges")).hasSize(1);
    assertThat(list.findValuesAsText("secretName")).containsExactly("own");
    assertThat(list.findValue("args").toString()).contains("--initiator=iqn.2000-01.example:a");
  }

  @Test
  void theServiceTakesAPortAndAnnotationsAndItsAddressIsComparedWithTheNodes() throws Exception {
    createClaim(CLAIM);
    IscsiExport export =
        export(
            new IscsiOptions(
                "LoadBalancer",
                List.of("10.0.0.0/8"),
                List.of(),
                "",
                "ashlar",
                3261,
                Map.of("metallb.io/address-pool", "san")));
    export.apply();
    ObjectNode service = (ObjectNode) stored.get(CLAIM.collection("services") + "/iscsi-disk");
    assertThat(service.at("/spec/ports/0/port").asInt()).isEqualTo(3261);
    assertThat(service.at("/metadata/annotations").path("metallb.io/address-pool").asText())
        .isEqualTo("san");
    assertThat(export.address()).isEmpty();

    service.withObject("/status/loadBalancer/ingress/0").put("ip", "10.0.0.7");
    ObjectNode nodes = ObjectApi.object();
    nodes.withObject("/items/0/metadata").put("name", "node1");
    nodes.withObject("/items/0/status/addresses/0").put("address", "10.0.0.7");
    stored.put("/api/v1/nodes", nodes);
    assertThat(export.nodeWith(export.address().orElseThrow())).contains("node1");
    assertThat(export.nodeWith("10.0.0.8")).isEmpty();
  }

  @Test
  void theLongestClaimGivesValidNames() throws Exception {
    ClaimId id = new ClaimId("n".repeat(63), "1.".repeat(126) + "a");
    createClaim(id);
    IscsiExport export = new IscsiExport(api, "ashlar", id, DEFAULTS);
    assertThat(export.name()).matches("[a-z][-a-z0-9]{0,61}[a-z0-9]");
    assertThat(export.targetName()).hasSizeLessThan(224);
  }

  @Test
  void refusesWhatItWouldDamage() {
    assertRefused("there is no claim");
    createClaim(CLAIM).put("volumeMode", "Filesystem");
    assertRefused("file system");
    createClaim(CLAIM).putArray("accessModes").add("ReadWriteMany");
    assertRefused("two targets");
    createClaim(CLAIM);
    stored.put(CLAIM.collection("services") + "/iscsi-disk", ObjectApi.object());
    assertRefused("services/iscsi-disk exists");
    ObjectNode pods = ObjectApi.object();
    pods.withObject("/items/0/spec/volumes/0/persistentVolumeClaim").put("claimName", "disk");
    stored.put(CLAIM.collection("pods"), pods);
    assertRefused("uses it");
  }

  @Test
  void refusesBadOptions() {
    assertThatThrownBy(() ->
            new IscsiOptions(
                "LoadBalancer", List.of(), List.of(), "", "", IscsiOptions.DEFAULT_PORT, Map.of()))
        .hasMessageContaining("needs --allow");
    assertThatThrownBy(() ->
            new IscsiOptions(
                "NodePort",
                List.of("10.0.0.0/33"),
                List.of(),
                "",
                "",
                IscsiOptions.DEFAULT_PORT,
                Map.of()))
        .hasMessageContaining("invalid --allow");
    assertThatThrownBy(() ->
            new IscsiOptions(
                "ClusterIP",
                List.of(),
                List.of("ALL"),
                "",
                "",
                IscsiOptions.DEFAULT_PORT,
                Map.of()))
        .hasMessageContaining("invalid --initiator");
  }
}
