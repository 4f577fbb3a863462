package io.ashlar.cli.migrate;

import static io.ashlar.cli.migrate.FakeCluster.CLAIM;
import static io.ashlar.cli.migrate.FakeCluster.CLAIMS;
import static io.ashlar.cli.migrate.FakeCluster.PODS;
import static io.ashlar.cli.migrate.FakeCluster.SET;
import static io.ashlar.cli.migrate.FakeCluster.VOLUMES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.claim.ClaimBinding;
import io.ashlar.cli.claim.ClaimId;
import io.ashlar.cli.claim.ObjectApi;
import io.ashlar.cli.claim.Pending;
import io.ashlar.cli.migrate.Migration.Result;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whole migrations on a {@link FakeCluster}, interrupted after each of their writes. */
final class MigrationTest {
  private static final MigrationRequest DEFAULTS = new MigrationRequest("", "", "", false);
  private static final String RECORDS = "/api/v1/namespaces/ashlar/configmaps";
  private static final int SEEDS = 2;

  private FakeCluster cluster;
  private String source;
  private JsonNode neighbour;
  private boolean agrees = true;

  private interface Action {
    void run() throws Exception;
  }

  @BeforeEach
  void start() {
    reset(0);
  }

  private void reset(long seed) {
    cluster = new FakeCluster(seed);
    source = volume();
    neighbour = cluster.get(CLAIMS + "/data-db-2").at("/metadata/uid");
  }

  @Test
  void theClaimKeepsItsNameAndLabelsAndARepeatChangesNothing() throws Exception {
    assertThat(migrate().retainedVolume()).isEqualTo(source);
    assertMigrated();
    assertThat(cluster.get(CLAIM.path()).at("/metadata/labels/app").asText()).isEqualTo("db");
    cluster.interruptAfter(1);
    assertThat(migrate().result()).isEqualTo(Result.UNCHANGED);
  }

  @Test
  void resumesAfterAnInterruptionAnywhere() throws Exception {
    afterEachWrite(
        () -> {},
        this::migrate,
        () -> {
          migrate();
          assertMigrated();
        });
  }

  @Test
  void completesIfInterruptedAfterEverySecondWrite() throws Exception {
    // The first write of each run only takes the migration over.
    int runs = 0;
    while (isInterrupted(2, this::migrate)) {
      assertThat(++runs).isLessThan(100);
    }
    assertMigrated();
  }

  @Test
  void losesNoWriteIfTheWorkloadIsStartedDuringAnInterruption() throws Exception {
    afterEachWrite(
        () -> {},
        this::migrate,
        () -> {
          boolean nameIsFree =
              cluster.get(CLAIM.path()).isEmpty()
                  || ObjectApi.isTerminating(cluster.get(CLAIM.path()));
          List<Integer> written = cluster.acknowledged();
          cluster.change(SET, "spec: {replicas: 3}");
          cluster.settle();
          if (nameIsFree && !volume().equals(source)) {
            // The StatefulSet has made itself an empty claim, which only the user may delete.
            String empty = volume();
            assertThatThrownBy(this::migrate).hasMessageContaining("was recreated");
            assertThatThrownBy(this::rollBack).hasMessageContaining("was recreated");
            assertThat(volume()).isEqualTo(empty);
            assertThat(cluster.data(source)).containsAll(written);
            assertThat(cluster.get(SET).at("/spec/replicas").asInt()).isEqualTo(3);
          } else {
            migrate();
            assertMigrated();
          }
        });
  }

  @Test
  void rollsBackAfterAnInterruptionAnywhere() throws Exception {
    afterEachWrite(
        () -> {},
        this::migrate,
        () -> {
          cluster.settle();
          assertRolledBack(rollBack());
        });
  }

  @Test
  void anInterruptedWayBackIsResumed() throws Exception {
    afterEachWrite(this::migrate, this::rollBack, this::finishRollback);
  }

  @Test
  void anInterruptedCancellationIsResumed() throws Exception {
    afterEachWrite(
        this::runUntilVerifying,
        this::rollBack,
        () -> {
          finishRollback();
          assertThat(cluster.names(VOLUMES)).hasSize(3);
          assertThat(cluster.data(source)).isEqualTo(cluster.acknowledged());
        });
  }

  @Test
  void aFailedPassLeavesTheWorkloadOnTheOldVolumeAndCanBeRetried() throws Exception {
    for (String pass : List.of("first", "last")) {
      reset(1);
      cluster.failPass(pass);
      assertThatThrownBy(this::migrate).hasMessage("the copy failed: no space");
      assertRuns();
      assertThat(volume()).isEqualTo(source);
      cluster.failPass("none");
      migrate();
      assertMigrated();
    }
  }

  @Test
  void anInterruptedReturnFromAFailedPassIsResumed() throws Exception {
    Action failing =
        () -> {
          try {
            migrate();
          } catch (Failure expected) {
            assertThat(expected).hasMessageContaining("no space");
          }
        };
    afterEachWrite(
        () -> cluster.failPass("last"),
        failing,
        () -> {
          assertThatThrownBy(this::migrate).hasMessageContaining("no space");
          assertRuns();
          assertThat(cluster.data(volume())).isEqualTo(cluster.acknowledged());
        });
  }

  @Test
  void copyOnlyAndRefusalsLeaveTheWorkloadRunning() throws Exception {
    JsonNode before = cluster.get(SET);
    agrees = false;
    assertThatThrownBy(this::migrate).hasMessageContaining("statefulset/db is scaled from 3 to 1");
    assertThat(cluster.names(RECORDS)).isEmpty();
    assertThatThrownBy(() -> migration().migrate(new MigrationRequest("old", "", "", true)))
        .hasMessageContaining("no Ashlar StorageClass 'old'");
    assertThat(migration().migrate(new MigrationRequest("", "", "", true)).result())
        .isEqualTo(Result.COPIED);
    agrees = true;
    assertThatThrownBy(() -> migration().migrate(new MigrationRequest("fast", "", "", false)))
        .hasMessageContaining("other options");

    cluster.forbid("\"name\":\"data-db-1\"");
    assertThatThrownBy(this::migrate).hasMessage("denied by policy");
    cluster.forbid("none");
    cluster.add(
        PODS,
        "{metadata: {name: shell}, spec: {volumes: [{persistentVolumeClaim: {claimName:"
            + " data-db-1}}]}}");
    assertThatThrownBy(this::migrate).hasMessageContaining("cannot be stopped by scaling: shell");
    assertThat(cluster.get(SET)).isEqualTo(before);

    cluster.remove(PODS + "/shell");
    migrate();
    assertMigrated();
  }

  @Test
  void theWayBackRefusesAnOldVolumeThatIsInUseOrRecreated() throws Exception {
    migrate();
    String target = volume();
    cluster.add(CLAIMS, "{metadata: {name: inspect}, spec: {volumeName: %s}}".formatted(source));
    cluster.change(
        VOLUMES + "/" + source,
        "spec: {claimRef: {name: inspect, uid: %s}}"
            .formatted(cluster.get(CLAIMS + "/inspect").at("/metadata/uid")));
    assertThatThrownBy(this::rollBack).hasMessageContaining("is bound to claim shop/inspect");
    cluster.add(VOLUMES, "metadata: {name: %s}".formatted(source));
    assertThatThrownBy(this::rollBack).hasMessageContaining("may be blank");
    assertRuns();
    assertThat(volume()).isEqualTo(target);
  }

  @Test
  void theLastOfTwoMigrationsRestoresTheCount() throws Exception {
    for (String other : List.of("data-db-0", "data-db-2")) {
      for (boolean otherEndsFirst : List.of(true, false)) {
        reset(0);
        Action second =
            () ->
                new Migration(
                        cluster, "ashlar", new ClaimId("shop", other), "image", new TestOperator())
                    .migrate(DEFAULTS);
        runUntilVerifying();
        while (cluster.names(PODS).stream().filter(it -> it.endsWith("-last")).count() < 2) {
          assertThat(isInterrupted(2, second)).isTrue();
        }
        (otherEndsFirst ? second : (Action) this::migrate).run();
        cluster.settle();
        assertThat(cluster.names(PODS))
            .doesNotContain(otherEndsFirst ? "db-1" : other.replace("data-", ""));
        assertThat(cluster.get(SET).findPath("whenScaled").asText()).isEqualTo("Retain");
        second.run();
        migrate();
        if (other.equals("data-db-2")) {
          neighbour = cluster.get(CLAIMS + "/" + other).at("/metadata/uid");
        }
        assertMigrated();
        assertThat(cluster.get(CLAIMS + "/" + other).at("/spec/storageClassName").asText())
            .isEqualTo("ashlar");
        assertThat(cluster.get(SET).at("/metadata/annotations")).isEmpty();
      }
    }
  }

  @Test
  void itNamesTheControllerThatScalesTheWorkloadUpAgain() throws Exception {
    TestOperator healed =
        new TestOperator() {
          @Override
          public void await(Pending pending) throws Failure, InterruptedException {
            cluster.change(
                SET,
                "{spec: {replicas: 3}, metadata: {managedFields: [{manager: argocd, fieldsV1:"
                    + " {'f:spec': {'f:replicas': {}}}}]}}");
            super.await(pending);
          }
        };
    assertThatThrownBy(
            () -> new Migration(cluster, "ashlar", CLAIM, "image", healed).migrate(DEFAULTS))
        .hasMessage("statefulset/db was scaled up again by argocd");
    migrate();
    assertMigrated();
  }

  @Test
  void anOperatorsClaimIsReplacedOnlyWhileThatIsPaused() throws Exception {
    String clusters = "/apis/postgresql.cnpg.io/v1/namespaces/shop/clusters";
    cluster.add(clusters, "metadata: {name: db}");
    cluster.change(
        CLAIM.path(),
        "metadata: {ownerReferences: [{apiVersion: postgresql.cnpg.io/v1, kind: Cluster, name: db,"
            + " controller: true}]}");
    JsonNode before = cluster.get(SET);
    assertThatThrownBy(this::migrate).hasMessageContaining("is controlled by Cluster db");
    assertThat(cluster.get(SET)).isEqualTo(before);

    cluster.change(
        clusters + "/db", "metadata: {annotations: {cnpg.io/reconciliationLoop: disabled}}");
    migrate();
    assertMigrated();

    cluster.add(clusters, "metadata: {name: db}");
    assertThatThrownBy(this::rollBack).hasMessageContaining("is controlled by Cluster db");
    assertRolledBack(migration().withOperatorPaused(true).rollBack());
  }

  @Test
  void aSecondCommandTakesOver() throws Exception {
    TestOperator overtaken =
        new TestOperator() {
          @Override
          public void await(Pending pending) throws Failure, InterruptedException {
            var _ = migration().migrate(DEFAULTS);
          }
        };
    assertThatThrownBy(
            () -> new Migration(cluster, "ashlar", CLAIM, "image", overtaken).migrate(DEFAULTS))
        .hasMessageContaining("taken over");
    assertMigrated();
  }

  /** Runs the command on a new cluster for each of its writes, and interrupts it there. */
  private void afterEachWrite(Action prepare, Action command, Action check) throws Exception {
    for (int seed = 0; seed < SEEDS; seed++) {
      int writes = 1;
      for (; ; writes++) {
        reset(seed);
        prepare.run();
        if (!isInterrupted(writes, command)) {
          break;
        }
        try {
          assertThat(cluster.data(source)).isNotEmpty();
          check.run();
        } catch (Exception | AssertionError failed) {
          throw new AssertionError(
              "seed %d, interrupted after write %d".formatted(seed, writes), failed);
        }
      }
      assertThat(writes).isGreaterThan(8);
    }
  }

  private boolean isInterrupted(int writes, Action command) throws Exception {
    cluster.interruptAfter(writes);
    try {
      command.run();
      return false;
    } catch (InterruptedException expected) {
      return true;
    } finally {
      cluster.interruptAfter(Integer.MAX_VALUE);
    }
  }

  private void runUntilVerifying() throws Exception {
    while (cluster.names(PODS).stream().noneMatch(it -> it.endsWith("-last"))) {
      assertThat(isInterrupted(2, this::migrate)).isTrue();
    }
  }

  private void finishRollback() throws Exception {
    cluster.settle();
    if (!cluster.names(RECORDS).isEmpty()) {
      assertRolledBack(rollBack());
    }
    assertRuns();
    assertThat(volume()).isEqualTo(source);
    assertThatThrownBy(this::rollBack).hasMessageContaining("no migration to roll back");
  }

  private void assertMigrated() {
    assertRuns();
    assertThat(cluster.get(CLAIM.path()).at("/spec/storageClassName").asText()).isEqualTo("ashlar");
    assertThat(cluster.data(volume())).isEqualTo(cluster.acknowledged());
    assertThat(cluster.acknowledged()).startsWith(cluster.data(source).toArray(Integer[]::new));
    assertThat(ClaimBinding.reclaimPolicy(cluster.get(VOLUMES + "/" + source))).isEqualTo("Retain");
    assertThat(cluster.names(CLAIMS)).containsExactly("data-db-0", "data-db-1", "data-db-2");
  }

  private void assertRolledBack(Migration.Outcome outcome) {
    assertRuns();
    assertThat(volume()).isEqualTo(source);
    Set<Integer> kept = new TreeSet<>(cluster.data(source));
    kept.addAll(cluster.data(outcome.retainedVolume()));
    assertThat(kept).containsExactlyElementsOf(cluster.acknowledged());
    assertThat(cluster.names(VOLUMES)).hasSize(outcome.result() == Result.REVERTED ? 4 : 3);
    assertThat(cluster.names(CLAIMS)).hasSize(3);
    assertThat(cluster.names(RECORDS)).isEmpty();
  }

  /** With the settings that it had, and with the volume of the pod that was stopped on the way. */
  private void assertRuns() {
    cluster.settle();
    assertThat(cluster.names(PODS)).containsExactly("db-0", "db-1", "db-2");
    assertThat(cluster.get(PODS + "/db-1").at("/status/phase").asText()).isEqualTo("Running");
    assertThat(cluster.get(SET).findPath("whenScaled").asText()).isEqualTo("Delete");
    assertThat(ClaimBinding.reclaimPolicy(cluster.get(VOLUMES + "/" + volume())))
        .isEqualTo("Delete");
    assertThat(cluster.get(CLAIMS + "/data-db-2").at("/metadata/uid")).isEqualTo(neighbour);
  }

  private String volume() {
    return ClaimBinding.volumeOf(cluster.get(CLAIM.path()));
  }

  private Migration.Outcome migrate() throws Failure, InterruptedException {
    return migration().migrate(DEFAULTS);
  }

  private Migration.Outcome rollBack() throws Failure, InterruptedException {
    return migration().rollBack();
  }

  private Migration migration() {
    return new Migration(cluster, "ashlar", CLAIM, "image", new TestOperator());
  }

  private class TestOperator implements Migration.Operator {
    private int waits;

    @Override
    public void confirm(String question) throws Failure {
      if (!agrees) {
        throw new Failure(ExitCodes.FAILED, question, "");
      }
    }

    @Override
    public void announce(String step) {}

    @Override
    public void await(Pending pending) throws Failure, InterruptedException {
      assertThat(++waits).as(pending.getMessage()).isLessThan(500);
      cluster.tick();
    }
  }
}
