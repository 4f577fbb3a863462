package io.ashlar.controller.metadata.kubernetes;

import io.ashlar.controller.metadata.LeaderElection;
import io.ashlar.controller.metadata.LeaderElectionContract;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Elections by a Lease of a real API server. */
@Tag("server")
final class LeaseElectionTest extends LeaderElectionContract {
  @TempDir static Path folder;
  private static ApiServer server;

  @BeforeAll
  static void startServer() throws Exception {
    server = new ApiServer(folder);
  }

  @AfterAll
  static void stopServer() {
    server.close();
  }

  @Override
  protected LeaderElection election(String name) {
    return new LeaseElection(server.client(), "default", name);
  }

  @Override
  protected void kill() throws Exception {
    server.kill();
  }

  @Override
  protected void restart() throws Exception {
    server.restart();
  }
}
