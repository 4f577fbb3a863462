package io.ashlar.controller.kubernetes;

import io.ashlar.control.HostPort;
import io.ashlar.controller.directory.trust.Authorities;
import io.ashlar.controller.kubernetes.admission.PluginNodes;
import io.ashlar.controller.kubernetes.admission.PodAdmission;
import io.ashlar.controller.kubernetes.admission.WebhookServer;
import io.ashlar.controller.platform.access.CertificateAuthority;
import io.ashlar.model.VolumeId;
import io.ashlar.tls.Pem;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.WebhookClientConfig;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Connects the pod webhook to a Kubernetes cluster. Every controller serves it. */
public final class PodPlacement implements AutoCloseable {
  /** Of the Service and the MutatingWebhookConfiguration, which the chart creates. */
  private static final String NAME = "ashlar-pod-placement";

  private final KubernetesClient client;
  private volatile String caBundle;
  private final CachedClaims claims;
  private final WebhookServer server;
  private final PlacementProbe probe;
  private final Optional<StrandedPods> stranded;
  private final Optional<KubernetesDrainGuards> guards;

  public record Options(HostPort listen, PluginNodes plugin) {}

  /**
   * Blocks until the caches are filled.
   *
   * @param guards are told of evictions, for which the same server has a second webhook
   */
  public PodPlacement(
      KubernetesClient client,
      String namespace,
      CertificateAuthority authority,
      Options options,
      Function<VolumeId, List<String>> locations,
      Optional<KubernetesDrainGuards> guards) {
    this.client = client;
    this.guards = guards;
    probe = new PlacementProbe(client);
    caBundle = bundle(List.of(authority.certificate()));
    claims = new CachedClaims(client, locations);
    stranded =
        options.plugin().selector().isEmpty()
            ? Optional.empty()
            : Optional.of(new StrandedPods(client, claims, options.plugin()));
    server =
        new WebhookServer(
            options.listen().address(),
            authority,
            NAME + "." + namespace + ".svc",
            new PodAdmission(claims, options.plugin()),
            pod -> guards.ifPresent(it -> it.noteEviction(pod)));
  }

  private static String bundle(List<X509Certificate> authorities) {
    return Base64.getEncoder()
        .encodeToString(Pem.of(authorities).getBytes(StandardCharsets.US_ASCII));
  }

  /** Follows a step of a rotation. The API server learns of it with {@link #publishAuthority}. */
  public void use(Authorities authorities) {
    caBundle = bundle(authorities.trusted());
    server.renewCertificate(authorities.signer());
  }

  public WebhookServer server() {
    return server;
  }

  /** Makes the API server trust the webhook. Repeated, because a redeployment may reset it. */
  public void publishAuthority() {
    var admission = client.admissionRegistration().v1();
    publishAuthority(
        admission.mutatingWebhookConfigurations().withName(NAME),
        it -> it.getWebhooks().getFirst().getClientConfig());
    guards
        .flatMap(KubernetesDrainGuards::webhook)
        .ifPresent(name ->
            publishAuthority(
                admission.validatingWebhookConfigurations().withName(name),
                it -> it.getWebhooks().getFirst().getClientConfig()));
  }

  private <R> void publishAuthority(
      Resource<R> configuration, Function<R, WebhookClientConfig> clientConfig) {
    if (!caBundle.equals(clientConfig.apply(configuration.require()).getCaBundle())) {
      var patch =
          List.of(
              Map.of("op", "add", "path", "/webhooks/0/clientConfig/caBundle", "value", caBundle));
      configuration.patch(
          PatchContext.of(PatchType.JSON), client.getKubernetesSerialization().asJson(patch));
    }
  }

  /** See {@link PlacementProbe}. */
  public void probe() {
    probe.step();
  }

  public boolean isNeverCalled() {
    return probe.isNeverCalled();
  }

  /** See {@link StrandedPods}. */
  public void deleteStrandedPods(Instant now) {
    stranded.ifPresent(it -> it.delete(now));
  }

  @Override
  public void close() {
    server.close();
    stranded.ifPresent(StrandedPods::close);
    claims.close();
  }
}
