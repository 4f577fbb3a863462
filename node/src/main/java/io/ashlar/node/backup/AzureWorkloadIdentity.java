package io.ashlar.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.azure.core.credential.AccessToken;
import com.azure.core.credential.TokenCredential;
import com.azure.core.credential.TokenRequestContext;
import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpMethod;
import com.azure.core.http.HttpRequest;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.ashlar.backup.BackupException;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;

/**
 * Exchanges the pod's service account token for an access token (RFC 7523), which the SDK caches
 * and renews. The library azure-identity would add MSAL and its native keyrings for this one
 * request.
 */
record AzureWorkloadIdentity(Map<String, String> environment, Function<String, HttpClient> clients)
    implements TokenCredential {
  AzureWorkloadIdentity {
    for (String name :
        List.of(
            "AZURE_FEDERATED_TOKEN_FILE",
            "AZURE_AUTHORITY_HOST",
            "AZURE_TENANT_ID",
            "AZURE_CLIENT_ID")) {
      if (environment.getOrDefault(name, "").isEmpty()) {
        throw BackupException.permanent(
            "the node daemon has no workload identity (%s is not set): give its service account the"
                + " annotation azure.workload.identity/client-id, and its pods the label"
                + " azure.workload.identity/use",
            name);
      }
    }
  }

  @Override
  public Mono<AccessToken> getToken(TokenRequestContext context) {
    String url =
        "%s/%s/oauth2/v2.0/token"
            .formatted(
                environment.get("AZURE_AUTHORITY_HOST").replaceFirst("/$", ""),
                environment.get("AZURE_TENANT_ID"));
    return Mono.fromCallable(() ->
            new HttpRequest(HttpMethod.POST, url)
                .setHeader(HttpHeaderName.CONTENT_TYPE, "application/x-www-form-urlencoded")
                .setBody(form()))
        .flatMap(request -> clients.apply(url).send(request))
        .flatMap(response ->
            response
                .getBodyAsString()
                .defaultIfEmpty("")
                .map(body -> token(response.getStatusCode(), body)));
  }

  /**
   * The kubelet rotates the file. The scope is fixed, so that an endpoint cannot ask for another.
   */
  private String form() throws IOException {
    return Map.of(
            "grant_type",
            "client_credentials",
            "scope",
            "https://storage.azure.com/.default",
            "client_id",
            environment.get("AZURE_CLIENT_ID"),
            "client_assertion_type",
            "urn:ietf:params:oauth:client-assertion-type:jwt-bearer",
            "client_assertion",
            Files.readString(Path.of(environment.get("AZURE_FEDERATED_TOKEN_FILE"))).strip())
        .entrySet()
        .stream()
        .map(it -> it.getKey() + "=" + URLEncoder.encode(it.getValue(), UTF_8))
        .collect(Collectors.joining("&"));
  }

  private static AccessToken token(int status, String body) {
    JsonNode json;
    try {
      json = new ObjectMapper().readTree(body);
    } catch (IOException notJson) {
      json = MissingNode.getInstance();
    }
    if (json.hasNonNull("access_token")) {
      return new AccessToken(
          json.path("access_token").asText(),
          OffsetDateTime.now(ZoneOffset.UTC).plusSeconds(json.path("expires_in").asLong()));
    }
    String text =
        "Microsoft Entra ID issued no token (HTTP %d): \"%s\""
            .formatted(status, HttpFailures.oneLine(json.path("error_description").asText()));
    throw HttpFailures.isTransient(status)
        ? BackupException.retryable("%s", text)
        : BackupException.permanent(
            "%s; check the identity's federated credential for the service account ashlar-node",
            text);
  }
}
