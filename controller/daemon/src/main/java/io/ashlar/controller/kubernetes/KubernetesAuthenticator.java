package io.ashlar.controller.kubernetes;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.ashlar.controller.platform.access.Authenticator;
import io.ashlar.controller.platform.access.Caller;
import io.ashlar.controller.platform.access.ClaimRights;
import io.ashlar.controller.platform.access.Role;
import io.ashlar.controller.state.Sha256;
import io.fabric8.kubernetes.api.model.authentication.TokenReview;
import io.fabric8.kubernetes.api.model.authentication.TokenReviewBuilder;
import io.fabric8.kubernetes.api.model.authentication.TokenReviewStatus;
import io.fabric8.kubernetes.api.model.authentication.UserInfo;
import io.fabric8.kubernetes.api.model.authentication.UserInfoBuilder;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Authenticates API callers through Kubernetes, and takes their role from a SubjectAccessReview.
 *
 * <p>Bearer tokens go through TokenReview. A client certificate cannot be forwarded, so {@code
 * kubectl ashlar} opens a session instead: it picks a random token and creates a
 * CertificateSigningRequest named after the token's hash. The API server records the creator in the
 * immutable spec. No certificate is issued.
 */
public final class KubernetesAuthenticator implements Authenticator {
  private static final String SESSION_PREFIX = "ashlar-session-";
  private static final String SIGNER = "ashlar.io/session";
  private static final String AUDIENCE = "ashlar-api";
  private static final Duration SESSION_LIFETIME = Duration.ofMinutes(10);

  /** Also the longest that a revoked permission keeps working. */
  private static final Duration CACHE_TIME = Duration.ofSeconds(10);

  private final KubernetesClient client;
  private final AccessReviews access;
  private final Supplier<Instant> clock;
  private final Cache<String, Caller> byTokenHash =
      CacheBuilder.newBuilder().maximumSize(1000).expireAfterWrite(CACHE_TIME).build();

  /** Keeps a flood of invalid tokens from starving the controller's own API requests. */
  private final Semaphore reviews = new Semaphore(2, true);

  public KubernetesAuthenticator(KubernetesClient client, Supplier<Instant> clock) {
    this.client = client;
    this.access = new AccessReviews(client);
    this.clock = clock;
  }

  @Override
  public Optional<Caller> authenticate(String token) {
    String hash = Sha256.hex(token);
    return Optional.ofNullable(byTokenHash.getIfPresent(hash))
        .or(() -> {
          Optional<Caller> caller = throttled(() -> user(token).map(this::authorize));
          caller.ifPresent(it -> byTokenHash.put(hash, it));
          return caller;
        });
  }

  @Override
  public void signOut(String token) {
    if (token.startsWith(SESSION_PREFIX)) {
      var _ = throttled(session(token)::delete);
      byTokenHash.invalidate(Sha256.hex(token));
    }
  }

  private <T> T throttled(Supplier<T> call) {
    return AccessReviews.throttled(reviews, call);
  }

  private Optional<UserInfo> user(String token) {
    return token.startsWith(SESSION_PREFIX)
        ? sessionUser(token)
        : review(token, List.of(AUDIENCE)).or(() -> review(token, List.of()));
  }

  private Resource<CertificateSigningRequest> session(String token) {
    return client
        .certificates()
        .v1()
        .certificateSigningRequests()
        .withName(SESSION_PREFIX + Sha256.hex(token));
  }

  private Optional<UserInfo> sessionUser(String token) {
    Instant oldest = clock.get().minus(SESSION_LIFETIME);
    return Optional.ofNullable(session(token).get())
        .filter(it -> Instant.parse(it.getMetadata().getCreationTimestamp()).isAfter(oldest))
        .map(CertificateSigningRequest::getSpec)
        .filter(spec -> spec.getSignerName().equals(SIGNER))
        .map(spec ->
            new UserInfoBuilder()
                .withUsername(spec.getUsername())
                .withUid(spec.getUid())
                .withGroups(spec.getGroups())
                .withExtra(spec.getExtra())
                .build());
  }

  /** No audience means the API server's own. */
  private Optional<UserInfo> review(String token, List<String> audiences) {
    TokenReview review =
        new TokenReviewBuilder()
            .withNewSpec()
            .withToken(token)
            .withAudiences(audiences)
            .endSpec()
            .build();
    TokenReviewStatus status =
        client.authentication().v1().tokenReviews().create(review).getStatus();
    return Boolean.TRUE.equals(status.getAuthenticated())
        ? Optional.of(status.getUser())
        : Optional.empty();
  }

  private Caller authorize(UserInfo user) {
    Role role = access.roleOf(user);
    return new Caller(
        user.getUsername(),
        role,
        role == Role.ADMIN ? ClaimRights.NONE : access.claimRightsOf(user));
  }
}
