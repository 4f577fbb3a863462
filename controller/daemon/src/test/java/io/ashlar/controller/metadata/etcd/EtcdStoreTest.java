package io.ashlar.controller.metadata.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.metadata.ClusterStore;
import io.ashlar.controller.metadata.ClusterStore.Change;
import io.ashlar.controller.metadata.ClusterStore.Collection;
import io.ashlar.controller.metadata.EtcdServers;
import io.ashlar.controller.metadata.SharedStoreContract;
import io.etcd.jetcd.Client;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The contract on three real members, and what happens when they are lost one at a time. */
@Tag("server")
final class EtcdStoreTest extends SharedStoreContract {
  private static final int MEMBERS = 3;
  private static final List<Client> CLIENTS = new ArrayList<>();

  @TempDir static Path folder;
  private static EtcdServers servers;

  @BeforeAll
  static void startServers() throws Exception {
    servers = new EtcdServers(folder, MEMBERS);
  }

  @AfterAll
  static void stopServers() {
    CLIENTS.forEach(Client::close);
    servers.close();
  }

  @Override
  protected ClusterStore open() {
    try {
      Client client = EtcdClients.open(servers.endpoints(), Optional.empty());
      CLIENTS.add(client);
      return new EtcdStore(client);
    } catch (java.io.IOException impossible) {
      throw new java.io.UncheckedIOException(impossible);
    }
  }

  @Override
  protected void kill() throws Exception {
    for (int i = 0; i < MEMBERS; i++) {
      servers.kill(i);
    }
  }

  @Override
  protected void restart() throws Exception {
    for (int i = 0; i < MEMBERS; i++) {
      servers.start(i);
    }
    servers.awaitHealth();
  }

  @Override
  protected void forgetOldVersions() throws Exception {
    // The last version stays: a watch may begin there.
    servers.compact(store.create(Collection.NODES, "later", count(0)).orElseThrow());
  }

  /** One member after the other is killed, or paused for a while, the leader among them. */
  private static void loseOne(SplittableRandom random) throws Exception {
    int victim = random.nextInt(MEMBERS);
    if (random.nextBoolean()) {
      servers.kill(victim);
      Thread.sleep(random.nextInt(2_000));
      servers.start(victim);
    } else {
      servers.pause(victim);
      Thread.sleep(random.nextInt(4_000));
      servers.resume(victim);
    }
    servers.awaitHealth();
  }

  @Test
  void noSwapIsToldWronglyAndNoneIsLeftOutWhileMembersAreLost() throws Exception {
    long seed = System.nanoTime();
    System.out.println("members are lost with seed " + seed);
    SplittableRandom random = new SplittableRandom(seed);
    Told told = new Told();
    long before = store.list(Collection.VOLUMES).revision();
    try (ClusterStore.Subscription watch = store.watch(Collection.VOLUMES, before, told)) {
      assertThat(watch).isNotNull();
      var _ = countThrough(8, () -> loseOne(random));
      long last = number(store.get(Collection.VOLUMES, "a").orElseThrow());
      for (long expected = 0; expected <= last; expected++) {
        Change change = told.next();
        assertThat(told.isMissed(change)).as("nothing was forgotten").isFalse();
        assertThat(number(change.entry().orElseThrow())).isEqualTo(expected);
      }
    }
  }
}
