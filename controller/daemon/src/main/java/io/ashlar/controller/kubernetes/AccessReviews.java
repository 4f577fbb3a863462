package io.ashlar.controller.kubernetes;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.Uninterruptibles;
import io.ashlar.controller.platform.access.ClaimRights;
import io.ashlar.controller.platform.access.Role;
import io.ashlar.controller.state.RefusedException;
import io.fabric8.kubernetes.api.model.authentication.UserInfo;
import io.fabric8.kubernetes.api.model.authorization.v1.SubjectAccessReview;
import io.fabric8.kubernetes.api.model.authorization.v1.SubjectAccessReviewBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Asks Kubernetes what a user may do, with SubjectAccessReviews. Thread-safe; blocks. */
final class AccessReviews {
  private static final String CLAIMS = "persistentvolumeclaims";
  private static final Duration GRANT_CACHE_TIME = Duration.ofSeconds(10);

  /** Longer, because a tenant's listing is denied once for every other namespace. */
  private static final Duration DENIAL_CACHE_TIME = Duration.ofSeconds(30);

  private final KubernetesClient client;
  private final Cache<Question, Boolean> granted = cache(GRANT_CACHE_TIME);
  private final Cache<Question, Boolean> denied = cache(DENIAL_CACHE_TIME);

  /** Separate from sign-ins, so that tenants cannot lock an administrator out. */
  private final Semaphore inFlight = new Semaphore(2, true);

  private record Question(UserInfo user, String namespace, String resource, String verb) {}

  AccessReviews(KubernetesClient client) {
    this.client = client;
  }

  private static Cache<Question, Boolean> cache(Duration time) {
    return CacheBuilder.newBuilder().maximumSize(50_000).expireAfterWrite(time).build();
  }

  Role roleOf(UserInfo user) {
    if (isAllowed(user, "ashlar.io", "api", null, "update")) {
      return Role.ADMIN;
    }
    return isAllowed(user, "ashlar.io", "api", null, "get") ? Role.VIEWER : Role.NONE;
  }

  /** Reviewed on demand. */
  ClaimRights claimRightsOf(UserInfo user) {
    return new ClaimRights() {
      @Override
      public boolean mayView(String namespace) {
        return isGranted(new Question(user, namespace, CLAIMS, "list"));
      }

      @Override
      public boolean mayChange(String namespace) {
        return Stream.of("create", "update")
            .allMatch(verb -> isGranted(new Question(user, namespace, CLAIMS, verb)));
      }

      @Override
      public boolean mayReadData(String namespace) {
        return mayChange(namespace) && isGranted(new Question(user, namespace, "pods", "create"));
      }
    };
  }

  private boolean isGranted(Question question) {
    if (granted.getIfPresent(question) != null) {
      return true;
    }
    if (denied.getIfPresent(question) != null) {
      return false;
    }
    boolean allowed =
        throttled(
            inFlight,
            () ->
                isAllowed(
                    question.user(),
                    "",
                    question.resource(),
                    question.namespace(),
                    question.verb()));
    (allowed ? granted : denied).put(question, allowed);
    return allowed;
  }

  /** Runs requests to the API server on behalf of a caller. */
  static <T> T throttled(Semaphore inFlight, Supplier<T> call) {
    if (!Uninterruptibles.tryAcquireUninterruptibly(inFlight, Duration.ofSeconds(2))) {
      throw new RefusedException(
          RefusedException.Kind.UNREACHABLE, "too many sign-ins are in progress");
    }
    try {
      return call.get();
    } catch (KubernetesClientException failed) {
      throw new RefusedException(
          RefusedException.Kind.UNREACHABLE,
          "Kubernetes could not verify the token: %s",
          failed.getMessage());
    } finally {
      inFlight.release();
    }
  }

  /**
   * @param namespace null for the whole cluster
   */
  private boolean isAllowed(
      UserInfo user, String group, String resource, String namespace, String verb) {
    SubjectAccessReview review =
        new SubjectAccessReviewBuilder()
            .withNewSpec()
            .withUser(user.getUsername())
            .withUid(user.getUid())
            .withGroups(user.getGroups())
            .withExtra(user.getExtra())
            .withNewResourceAttributes()
            .withGroup(group)
            .withResource(resource)
            .withNamespace(namespace)
            .withVerb(verb)
            .endResourceAttributes()
            .endSpec()
            .build();
    return Boolean.TRUE.equals(
        client.authorization().v1().subjectAccessReview().create(review).getStatus().getAllowed());
  }
}
