package io.ashlar.controller.metadata.etcd;

import io.ashlar.controller.metadata.EtcdServers;
import io.ashlar.controller.metadata.LeaderElection;
import io.ashlar.controller.metadata.LeaderElectionContract;
import io.etcd.jetcd.Client;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Elections by a key under a lease of a real etcd. */
@Tag("server")
final class EtcdElectionTest extends LeaderElectionContract {
  @TempDir static Path folder;
  private static EtcdServers server;
  private static Client client;

  @BeforeAll
  static void startServer() throws Exception {
    server = new EtcdServers(folder, 1);
    client = EtcdClients.open(server.endpoints(), Optional.empty());
  }

  @AfterAll
  static void stopServer() {
    client.close();
    server.close();
  }

  @Override
  protected LeaderElection election(String name) {
    return new EtcdElection(client, name);
  }

  @Override
  protected void kill() throws Exception {
    server.kill(0);
  }

  @Override
  protected void restart() throws Exception {
    server.start(0);
    server.awaitHealth();
  }
}
