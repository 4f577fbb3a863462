package io.ashlar.controller.api;

import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The requests about mirrors. The cluster simulation has their work. */
final class MirrorApiTest {
  @TempDir static Path folder;
  private static TestCluster cluster;
  private static ApiClient api;

  @BeforeAll
  static void start() throws Exception {
    cluster = new TestCluster(folder, 1, Duration.ofSeconds(20));
    var _ = cluster.node(1).enableMover();
    api = new ApiClient(cluster.apiSocket());
    assertThat(ask("PUT /backup-targets/nfs", "{'url':'file:///backup'}").status()).isEqualTo(200);
    assertThat(ask("PUT /mirrors/kept", "{'target':'nfs','volumes':['db']}").status())
        .isEqualTo(200);
  }

  @AfterAll
  static void stop() {
    api.close();
    cluster.close();
  }

  private static ApiClient.Answer ask(String request, String body) throws Exception {
    AtomicReference<ApiClient.Answer> last = new AtomicReference<>();
    await(() -> {
      last.set(
          api.ask(request.split(" ", 2)[0], request.split(" ", 2)[1], body.replace('\'', '"')));
      return last.get().status() < 400 || !last.get().text("code").equals("in-progress");
    });
    return last.get();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          PUT /mirrors/Bad            | {'target':'nfs','volumes':['db']}                   | 400 | invalid mirror name
          PUT /mirrors/new            | {'volumes':['db']}                                  | 400 | target is required
          PUT /mirrors/new            | {'target':'gone','volumes':['db']}                  | 404 | does not exist
          PUT /mirrors/new            | {'target':'nfs'}                                    | 400 | select either
          PUT /mirrors/new            | {'target':'nfs','volumes':[null]}                   | 400 | 1 to 253 characters
          PUT /mirrors/new            | {'target':'nfs','namespace':'shop'}                 | 400 | without Kubernetes
          PUT /mirrors/new            | {'target':'nfs','namespace':'shop','selector':'=('} | 400 | invalid selector
          PUT /mirrors/new            | {'target':'nfs','volumes':['db'],'role':'active'}   | 400 | invalid role
          PUT /mirrors/kept           | {'target':'nfs','volumes':['db'],'promotion':'now'} | 400 | one failover
          POST /mirrors/kept/promote  | {'now':true,'switchover':true}                      | 400 | cannot be combined
          POST /mirrors/new/promote   | {}                                                  | 404 | does not exist
          POST /mirrors/new/demote    | {}                                                  | 404 | does not exist
          """)
  void badInputChangesNothing(String request, String body, int status, String reason)
      throws Exception {
    ApiClient.Answer answer = ask(request, body);

    assertThat(answer.status()).as("%s", answer).isEqualTo(status);
    assertThat(answer.text("detail")).contains(reason);
    assertThat(api.get("/mirrors/new").status()).isEqualTo(404);
    assertThat(api.get("/mirrors/kept").body().at("/spec/role").asText()).isEqualTo("standby");
  }

  @Test
  void aFailoverWithoutBackupsWaitsAndCanBeWithdrawn() throws Exception {
    var _ = ask("PUT /mirrors/shop", "{'target':'nfs','volumes':['shop-*']}");
    await(() -> api.get("/mirrors/shop").text("state").equals("syncing"));
    assertThat(ask("POST /mirrors/shop/promote", "{}").text("state")).isEqualTo("promoting");
    await(() -> api.get("/mirrors/shop").text("message").contains("no complete backup"));
    assertThat(api.get("/status").body().toString()).contains("MirrorStuck");

    assertThat(ask("POST /mirrors/shop/demote", "{}").text("state")).isEqualTo("syncing");
    assertThat(api.get("/mirrors").body().findValuesAsText("name")).contains("shop");
    assertThat(ask("DELETE /mirrors/shop", "").status()).isEqualTo(204);
  }
}
