package io.ashlar.node.backup;

import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpRequest;
import com.azure.core.http.HttpResponse;
import com.azure.core.http.jdk.httpclient.JdkHttpClientBuilder;
import com.azure.core.util.ConfigurationBuilder;
import com.azure.core.util.ConfigurationSource;
import com.azure.core.util.Context;
import com.azure.core.util.SharedExecutorService;
import com.azure.storage.blob.BlobServiceClientBuilder;
import com.azure.storage.blob.BlobServiceVersion;
import com.azure.storage.common.StorageSharedKeyCredential;
import com.azure.storage.common.policy.RequestRetryOptions;
import com.azure.storage.common.policy.RetryPolicyType;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.io.BaseEncoding;
import io.ashlar.backup.BackupException;
import io.ashlar.backup.SasToken;
import io.ashlar.control.v1.TargetAccess;
import java.net.ProxySelector;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Mono;

/**
 * Configures Microsoft's SDK for a target. It uses only the target's credentials, and no credential
 * chain.
 */
final class AzureClients {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

  /** Includes the upload of a pack. */
  static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(5);

  private static final RequestRetryOptions RETRIES =
      new RequestRetryOptions(
          RetryPolicyType.EXPONENTIAL,
          3,
          (Duration) null,
          Duration.ofMillis(300),
          Duration.ofSeconds(5),
          null);

  /** Shared, because each has threads and the SDK cannot close it. */
  private static final Cache<Route, HttpClient> HTTP =
      CacheBuilder.newBuilder().maximumSize(16).build();

  private static final int THREADS = 16;

  static {
    // The SDK stops its own executor in a shutdown hook, while ours still has a lease to delete.
    var executor =
        new ScheduledThreadPoolExecutor(
            THREADS, Thread.ofPlatform().name("azure-", 0).daemon().factory());
    executor.setKeepAliveTime(1, TimeUnit.MINUTES);
    executor.allowCoreThreadTimeOut(true);
    executor.setRemoveOnCancelPolicy(true);
    SharedExecutorService.getInstance().setExecutorService(executor);
  }

  private AzureClients() {}

  static BlobServiceClientBuilder builder(TargetAccess target) {
    return builder(target, System.getenv());
  }

  static BlobServiceClientBuilder builder(TargetAccess target, Map<String, String> environment) {
    BlobServiceClientBuilder builder =
        new BlobServiceClientBuilder()
            .endpoint(target.getEndpoint())
            // The SDK's default is too new for Azurite, and can be for a region.
            .serviceVersion(BlobServiceVersion.V2021_12_02)
            .retryOptions(RETRIES)
            // Before a retry the SDK subscribes twice to the body, which the JDK's client refuses.
            .addPolicy(
                (_, next) -> next.process().map(it -> it.getStatusCode() >= 400 ? it.buffer() : it))
            .httpClient(
                shared(
                    target.getEndpoint(),
                    Authorities.ofStore(target.getCa(), environment),
                    environment));
    if (target.getWorkloadIdentity()) {
      Authorities authorities = Authorities.ofIdentityProvider(target.getCa(), environment);
      return builder.credential(
          new AzureWorkloadIdentity(environment, url -> shared(url, authorities, environment)));
    }
    if (target.getAzureKey().isEmpty()) {
      SasToken token = new SasToken(target.getAzureSasToken());
      if (!token.isSigned()) {
        throw BackupException.permanent(
            "AZURE_STORAGE_SAS_TOKEN has no signature (sig=): use the whole token or SAS URL, and"
                + " quote it in a shell");
      }
      return builder.sasToken(token.query());
    }
    if (!BaseEncoding.base64().canDecode(target.getAzureKey())) {
      throw BackupException.permanent(
          "AZURE_STORAGE_KEY is not Base64: use one of the account's access keys");
    }
    return builder.credential(
        new StorageSharedKeyCredential(target.getAzureAccount(), target.getAzureKey()));
  }

  private record Route(String endpoint, Authorities authorities, Optional<HttpProxy> proxy) {}

  private static HttpClient shared(
      String endpoint, Authorities authorities, Map<String, String> environment) {
    Route route = new Route(endpoint, authorities, HttpProxy.of(URI.create(endpoint), environment));
    return HTTP.asMap().computeIfAbsent(route, AzureClients::http);
  }

  private static HttpClient http(Route route) {
    var jdk =
        java.net.http.HttpClient.newBuilder().version(java.net.http.HttpClient.Version.HTTP_1_1);
    jdk.sslContext(route.authorities().context());
    route.proxy().ifPresent(proxy -> jdk.proxy(ProxySelector.of(proxy.address())));
    // Without the SDK's own lookup of the proxy, so that every target follows the same rules.
    ConfigurationSource none = _ -> Map.of();
    HttpClient client =
        new JdkHttpClientBuilder(jdk)
            .configuration(new ConfigurationBuilder(none, none, none).build())
            .connectionTimeout(CONNECT_TIMEOUT)
            .readTimeout(READ_TIMEOUT)
            .responseTimeout(RESPONSE_TIMEOUT)
            .build();
    return route.proxy().isPresent() ? new Proxied(client, route.proxy().get()) : client;
  }

  /**
   * The JDK gives the login's header only to the proxy. Its authenticator would also take a 401.
   */
  private record Proxied(HttpClient client, HttpProxy proxy) implements HttpClient {
    @Override
    public Mono<HttpResponse> send(HttpRequest request) {
      return send(request, Context.NONE);
    }

    @Override
    public Mono<HttpResponse> send(HttpRequest request, Context context) {
      return client.send(withLogin(request), context).map(Proxied::admitted);
    }

    private HttpRequest withLogin(HttpRequest request) {
      proxy
          .authorization()
          .ifPresent(it -> request.setHeader(HttpHeaderName.PROXY_AUTHORIZATION, it));
      return request;
    }

    /** The JDK's response for a refused tunnel has no body, on which the SDK would fail. */
    private static HttpResponse admitted(HttpResponse response) {
      if (response.getStatusCode() == HttpFailures.PROXY_LOGIN_REQUIRED
          && response.getRequest().getUrl().getProtocol().equals("https")) {
        throw BackupException.permanent(
            "cannot reach %s; %s",
            response.getRequest().getUrl().getHost(), HttpFailures.PROXY_LOGIN_ADVICE);
      }
      return response;
    }
  }
}
