package io.ashlar.controller.kubernetes;

import static java.net.HttpURLConnection.HTTP_CONFLICT;
import static java.net.HttpURLConnection.HTTP_FORBIDDEN;

import com.google.common.collect.Maps;
import io.ashlar.controller.directory.NodeTokens;
import io.ashlar.controller.directory.trust.Authorities;
import io.ashlar.controller.directory.trust.TrustStore;
import io.ashlar.controller.metadata.ClusterStore.StoreException;
import io.ashlar.controller.platform.access.CertificateAuthority;
import io.ashlar.tls.Pem;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The authority in a Secret that the installation makes, empty; the first controller fills it. Its
 * certificate, which is no secret, goes into a ConfigMap of the same name, for the nodes.
 *
 * <p>A deployment tool that replaces objects empties both. They are refilled from a second Secret,
 * which no such tool knows.
 */
public final class AuthoritySecret {
  private static final Logger log = LoggerFactory.getLogger(AuthoritySecret.class);

  private static final String CERTIFICATE = "tls.crt";
  private static final String KEY = "tls.key";
  private static final String PUBLISHED = "ca.crt";

  private final KubernetesClient client;
  private final String namespace;
  private final String name;

  /** What was last read or written; empty until the Secret is opened. */
  private volatile Optional<Authorities> known = Optional.empty();

  /** The Secret that holds the copy of the authority in the named one. */
  public static String copyOf(String name) {
    return name + "-copy";
  }

  public AuthoritySecret(KubernetesClient client, String namespace, String name) {
    this.client = client;
    this.namespace = namespace;
    this.name = name;
  }

  /**
   * Reads it, or makes it if there is none yet. Blocks until the API answers: a new process would
   * ask it the same, after a start that costs a busy machine more than the wait.
   *
   * @throws StoreException if the API refuses, or the Secret is missing or broken
   */
  public CertificateAuthority open() {
    while (true) {
      try {
        return synchronize(UnaryOperator.identity()).signer();
      } catch (KubernetesClientException failed) {
        if (!ApiOutages.waitOut(failed)) {
          throw new StoreException("secret " + namespace + "/" + name + " cannot be used", failed);
        }

      } catch (GeneralSecurityException broken) {
        throw new StoreException(
            "secret " + namespace + "/" + name + " holds no authority of ours", broken);
      }
    }
  }

  /** Opens it. Each read also refills what was emptied. */
  public TrustStore openStore(NodeTokens tokens) {
    var _ = open();
    return new TrustStore() {
      @Override
      public Authorities read() {
        return update(UnaryOperator.identity());
      }

      @Override
      public void advanceTo(Authorities next) {
        var _ = update(old -> old.generation() == next.generation() - 1 ? next : old);
      }

      @Override
      public NodeTokens tokens() {
        return tokens;
      }
    };
  }

  private Authorities update(UnaryOperator<Authorities> change) {
    try {
      return synchronize(change);
    } catch (KubernetesClientException failed) {
      throw new StoreException("secret " + namespace + "/" + name + " cannot be used", failed);
    } catch (GeneralSecurityException broken) {
      throw new StoreException(
          "secret " + namespace + "/" + name + " holds no authority of ours", broken);
    }
  }

  private Authorities synchronize(UnaryOperator<Authorities> change)
      throws GeneralSecurityException {
    while (true) {
      try {
        Optional<Secret> copy = copy();
        Secret secret = client.secrets().inNamespace(namespace).withName(name).get();
        if (secret == null) {
          throw new GeneralSecurityException("there is no such secret: the installation makes it");
        }
        Authorities authorities = change.apply(isFilled(secret) ? read(secret) : refill(copy));
        store(secret, authorities);
        known = Optional.of(authorities);
        copy.ifPresent(it -> store(it, authorities));
        publish(authorities);
        return authorities;
      } catch (KubernetesClientException refused) {
        if (refused.getCode() != HTTP_CONFLICT) { // else another controller was faster
          throw refused;
        }
      }
    }
  }

  /** Empty under the RBAC rules of an older chart. */
  private Optional<Secret> copy() {
    Secret empty =
        new SecretBuilder()
            .withNewMetadata()
            .withNamespace(namespace)
            .withName(copyOf(name))
            .endMetadata()
            .build();
    try {
      Secret copy = client.resource(empty).get();
      // RBAC can limit an apply to one name, but not a POST.
      return Optional.of(
          copy != null
              ? copy
              : client.resource(empty).fieldManager("ashlar-authority").serverSideApply());
    } catch (KubernetesClientException refused) {
      if (refused.getCode() == HTTP_FORBIDDEN) {
        return Optional.empty();
      }
      throw refused;
    }
  }

  /** The copy can be one step of a rotation behind this process. */
  private Authorities refill(Optional<Secret> copy) throws GeneralSecurityException {
    if (copy.filter(AuthoritySecret::isFilled).isEmpty()) {
      return known.orElseGet(() -> Authorities.of(CertificateAuthority.create(Instant.now())));
    }
    Authorities kept = read(copy.get());
    return known.filter(it -> it.generation() > kept.generation()).orElse(kept);
  }

  private static boolean isFilled(Secret secret) {
    return secret.getData() != null && secret.getData().containsKey(KEY);
  }

  private static Authorities read(Secret secret) throws GeneralSecurityException {
    Map<String, String> entries = Maps.transformValues(secret.getData(), AuthoritySecret::text);
    return Authorities.of(
        CertificateAuthority.of(entries.getOrDefault(CERTIFICATE, ""), entries.get(KEY)), entries);
  }

  private void store(Secret secret, Authorities authorities) {
    Secret filled = with(secret, authorities);
    if (!filled.getData().equals(secret.getData())) {
      client.secrets().inNamespace(namespace).resource(filled).update();
      log.info(
          "certificate authority stored secret={}/{}", namespace, secret.getMetadata().getName());
    }
  }

  private static Secret with(Secret secret, Authorities authorities) {
    Map<String, String> data =
        new TreeMap<>(Objects.requireNonNullElse(secret.getData(), Map.of()));
    data.keySet().removeAll(Authorities.ROTATION_KEYS);
    authorities.rotationEntries().forEach((key, value) -> data.put(key, base64(value)));
    data.put(CERTIFICATE, base64(Pem.of(List.of(authorities.signer().certificate()))));
    data.put(KEY, base64(Pem.of(authorities.signer().key())));
    return new SecretBuilder(secret).withData(data).build();
  }

  private void publish(Authorities authorities) {
    String certificate = Pem.of(authorities.trusted());
    ConfigMap map = client.configMaps().inNamespace(namespace).withName(name).get();
    if (map == null
        || certificate.equals(map.getData() == null ? "" : map.getData().get(PUBLISHED))) {
      return;
    }
    client
        .configMaps()
        .inNamespace(namespace)
        .resource(new ConfigMapBuilder(map).addToData(PUBLISHED, certificate).build())
        .update();
  }

  private static String text(String base64) {
    return base64 == null
        ? ""
        : new String(Base64.getDecoder().decode(base64), StandardCharsets.US_ASCII);
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
  }
}
