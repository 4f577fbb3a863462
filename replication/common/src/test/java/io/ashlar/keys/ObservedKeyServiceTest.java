package io.ashlar.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.progress.Dependencies;
import io.ashlar.progress.DependencyProblem;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ObservedKeyServiceTest {
  private final AtomicLong seconds = new AtomicLong();
  private final Dependencies dependencies = new Dependencies(() -> seconds.get() * 1_000_000_000);
  private final List<DependencyProblem> seen = new CopyOnWriteArrayList<>();
  private volatile boolean repaired;

  @ParameterizedTest
  @CsvSource({"3,200,SLOW", "20,200,STALLED", "0,503,FAILING", "0,403,FAILING"})
  void aProblemLastsUntilAGoodResponse(int delay, int status, DependencyProblem.Condition expected)
      throws IOException {
    HttpServer vault = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    vault.createContext(
        "/",
        exchange -> {
          try (exchange) {
            seconds.addAndGet(repaired ? 0 : delay);
            seen.addAll(dependencies.problems());
            exchange.sendResponseHeaders(repaired ? 200 : status, 0);
            exchange
                .getResponseBody()
                .write("{\"data\":{\"ciphertext\":\"vault:v1:AAAA\"}}".getBytes(UTF_8));
          }
        });
    vault.start();
    try {
      String address = "127.0.0.1:" + vault.getAddress().getPort();
      Keyring keyring =
          Keyring.of(
              Map.of(
                  "vault-address", "http://" + address, "vault-token", "hidden", "vault-key", "k"),
              Optional.empty(),
              Optional.empty(),
              dependencies);
      for (int call = 0; call < 2; call++) {
        assertThat(catchThrowable(keyring::newKey) == null).isEqualTo(status == 200);
      }
      repaired = true;
      var _ = keyring.newKey();
      assertThat(seen).extracting(DependencyProblem::condition).containsOnly(expected);
      assertThat(seen.toString()).contains(address).doesNotContain("hidden");
      assertThat(dependencies.problems()).isEmpty();
    } finally {
      vault.stop(0);
    }
  }
}
