package io.ashlar.controller.kubernetes;

import com.google.common.reflect.Reflection;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import java.net.http.HttpClient;
import java.time.Duration;

/** Has fabric8 configure its usual JDK client, and puts a {@link RenewingHttpClient} around it. */
final class RenewingClientFactory extends JdkHttpClientFactory {
  private final Duration silence;

  RenewingClientFactory(Duration silence) {
    this.silence = silence;
  }

  @Override
  protected HttpClient.Builder createNewHttpClientBuilder() {
    HttpClient.Builder configured = super.createNewHttpClientBuilder();
    return Reflection.newProxy(
        HttpClient.Builder.class,
        (proxy, method, arguments) -> {
          if (method.getName().equals("build")) {
            return new RenewingHttpClient(configured::build, silence);
          }
          Object result = method.invoke(configured, arguments);
          return result instanceof HttpClient.Builder ? proxy : result;
        });
  }
}
