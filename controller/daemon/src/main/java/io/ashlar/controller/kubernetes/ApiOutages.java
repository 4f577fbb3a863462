package io.ashlar.controller.kubernetes;

import static java.net.HttpURLConnection.HTTP_INTERNAL_ERROR;

import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a starting controller wait for the Kubernetes API. On a busy machine, the first requests of
 * a JVM time out, and those of a restarted one would too.
 */
public final class ApiOutages {
  private static final Logger log = LoggerFactory.getLogger(ApiOutages.class);
  private static final int HTTP_TOO_MANY_REQUESTS = 429;
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private ApiOutages() {}

  /** Pauses if the request should be repeated, and returns whether it should. */
  public static boolean waitOut(KubernetesClientException failed) {
    int code = failed.getCode(); // -1 without a response
    if (code > 0 && code != HTTP_TOO_MANY_REQUESTS && code < HTTP_INTERNAL_ERROR) {
      return false;
    }
    log.warn("event=api_does_not_answer reason=\"{}\"", rootOf(failed).toString());
    LockSupport.parkNanos(PAUSE.toNanos());
    return true;
  }

  private static Throwable rootOf(Throwable failed) {
    return failed.getCause() == null ? failed : rootOf(failed.getCause());
  }
}
