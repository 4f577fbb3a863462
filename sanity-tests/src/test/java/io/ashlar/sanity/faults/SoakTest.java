package io.ashlar.sanity.faults;

import static io.ashlar.sanity.cluster.Report.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.backup.HistoryRun;
import io.ashlar.sanity.backup.Site;
import io.ashlar.sanity.backup.SnapshotClient;
import io.ashlar.sanity.cluster.Beside;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.Leftovers;
import io.ashlar.sanity.fixture.StandingConditions;
import io.ashlar.sanity.fixture.StandingConditions.Condition;
import io.ashlar.sanity.soak.FaultTimeline;
import io.ashlar.sanity.soak.Problems;
import io.ashlar.sanity.soak.ResourceUse;
import io.ashlar.sanity.soak.RetryingApi;
import io.ashlar.sanity.soak.UserLoop;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs {@link HistoryRun}s under {@link FaultRounds} (docs/internals/soak.md). deploy/dev/soak
 * starts it, and takes its cluster down.
 */
@Tag("server")
final class SoakTest {
  private static final List<String> NODES = List.of("node1", "node2", "node3");
  private static final List<String> MACHINES = List.of("controller", "node1", "node2", "node3");
  private static final Duration USER_PAUSE = Duration.ofSeconds(1);

  /** Between rounds, when nothing explains a refusal or an event. */
  private static final Duration CALM = Duration.ofSeconds(8);

  /** Idle threads end after a minute. */
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(90);

  private record User(String name, HistoryRun history, UserLoop loop) {}

  private final long seed = Long.parseLong(property("seed"));
  private final SplittableRandom random = new SplittableRandom(seed);
  private final Set<Fault> kinds = faultKinds();
  private final FaultTimeline faults = FaultTimeline.enabled();
  private final List<UsedVolume> loaded = new ArrayList<>();
  private final List<User> users = new ArrayList<>();
  private final List<UserLoop> loops = new ArrayList<>();
  private final Map<String, ResourceUse> baseline = new HashMap<>();
  private Site site;
  private StandingConditions standing;
  private RetryingApi api;
  private Problems problems;
  private RoundsUnderUsers underUsers;

  @Test
  void nothingIsLostLeakedOrMisreported() throws Exception {
    Path work = Path.of(property("work"));
    Path target = Files.createDirectory(work.resolve("target"));
    site = new Site(work, "c", NODES.size(), "--frail-disks", "--disk-size", "4G");
    api = new RetryingApi(site, faults);
    problems = new Problems(api, Path.of(property("logs")));
    underUsers = new RoundsUnderUsers(api, loops);
    try (SnapshotClient metadata = new SnapshotClient(site)) {
      underUsers.watchLoad();
      if (problems.check("set-up", () -> start(target, metadata))) {
        problems.check("fault rounds", this::injectFaults);
        problems.check("the end of the standing conditions", standing::remove);
        readAndDeleteEverything();
      }
    }
    if (problems.all().isEmpty()) {
      findLeaks(target);
    } else {
      say("The search for leaks is skipped, because a failure leaves volumes behind.");
    }
    underUsers.unexplainedLogLines(MACHINES).forEach(problems::add);
    assertThat(problems.all()).as("problems of seed %d", seed).isEmpty();
  }

  private void start(Path target, SnapshotClient metadata) throws Exception {
    api.send("PUT", "/backup-targets/model", Map.of("url", "file://" + target));
    api.awaitState("/backup-targets/model", "available");
    // The faults restart daemons already.
    Set<Condition> among = EnumSet.complementOf(EnumSet.of(Condition.RESTARTS));
    standing =
        new StandingConditions(site, NODES.size(), StandingConditions.draw(random.split(), among));
    site.onClose(standing::close);
    for (String machine : MACHINES) {
      baseline.put(machine, ResourceUse.of(site, machine));
    }
    Map<String, String> encoded =
        Map.of("ashlar.io/encryption", "true", "ashlar.io/compression", "lz4");
    loaded.add(new UsedVolume(site, random.split(), "three", 8, 2, Map.of()));
    loaded.add(new UsedVolume(site, random.split(), "two", 8, 1, encoded));
    for (int i = 0; i < loaded.size(); i++) {
      loaded.get(i).moderately().withTimeout(FaultTimeline.TIMEOUT).use(NODES.get(i));
    }
    List<String> uses =
        List.of(CsiVolume.BLOCK, CsiVolume.BLOCK, seed % 4 < 2 ? CsiVolume.EXT4 : CsiVolume.XFS);
    for (String use : uses) {
      long own = seed * uses.size() + users.size();
      HistoryRun history = new HistoryRun(site, metadata, own, use, faults);
      String name = "user s%d (%s)".formatted(own, use);
      loops.add(
          new UserLoop(
              name,
              USER_PAUSE,
              problems,
              () -> {
                history.step();
                history.expirePoints();
              }));
      users.add(new User(name, history, loops.getLast()));
    }
    AtomicLong grown = new AtomicLong();
    loops.add(
        new UserLoop(
            "expansion under a reader",
            CALM,
            problems,
            () -> {
              long number = grown.incrementAndGet();
              String node = NODES.get((int) (number % NODES.size()));
              new GrowingVolume(site, faults, "growing-" + number, node).run();
            }));
  }

  private void injectFaults() throws Exception {
    FaultRounds rounds = new FaultRounds(site, random, NODES, loaded, kinds);
    Instant end = Instant.now().plus(Duration.ofMinutes(Long.parseLong(property("minutes"))));
    while (Instant.now().isBefore(end)) {
      Thread.sleep(CALM);
      underUsers.strike(rounds, rounds.draw());
    }
    say("Faults: " + rounds.counts());
  }

  private void readAndDeleteEverything() throws Exception {
    loops.forEach(UserLoop::stop);
    for (UserLoop loop : loops) {
      loop.join();
    }
    faults.note("Reading and deleting everything");
    if (problems.all().isEmpty()) { // a failed user's operation may never end
      problems.check(
          "operations",
          () ->
              api.await(
                  "/operations",
                  page ->
                      page.path("items")
                          .valueStream()
                          .allMatch(it -> it.path("kind").asText().equals("clone"))));
    }
    List<FutureTask<Void>> endings = new ArrayList<>();
    for (User user : users) {
      if (user.loop.join()) {
        endings.add(Beside.begin(() -> problems.check(user.name, () -> finish(user))));
      }
    }
    for (UsedVolume volume : loaded) {
      problems.check(
          volume.name(),
          () -> {
            volume.compare(NODES);
            volume.giveBack();
            say("Volume %s: %d writes".formatted(volume.name(), volume.writes()));
          });
    }
    for (FutureTask<Void> ending : endings) {
      ending.get();
    }
  }

  private void finish(User user) throws Exception {
    user.history.compareReplicas();
    faults.note(
        "%s: %d operations, compared %s"
            .formatted(user.name, user.loop.steps(), user.history.finish()));
  }

  private void findLeaks(Path target) {
    faults.note("Looking for leaks");
    Instant end = Instant.now().plus(RELEASE_TIMEOUT);
    problems.check("the trash", site::emptyTrash);
    problems.check("restore points", () -> HistoryRun.awaitNothingLeft(site, target));
    problems.check(
        "status",
        () ->
            api.await(
                "/status",
                it ->
                    it.path("health").asText().equals("ok")
                        && it.at("/capacity/provisionedBytes").asLong(-1) == 0));
    problems.check("nodes", new Leftovers(site, NODES)::requireNone);
    for (String machine : MACHINES) {
      problems.check(machine, () -> awaitReleased(machine, end));
    }
  }

  private void awaitReleased(String machine, Instant end) throws Exception {
    ResourceUse before = baseline.get(machine);
    ResourceUse now = ResourceUse.of(site, machine);
    while (!now.leaksSince(before).isEmpty() && Instant.now().isBefore(end)) {
      Thread.sleep(5_000);
      now = ResourceUse.of(site, machine);
    }
    Files.writeString(
        Path.of(property("logs"), machine + "-resources"), before + "\n" + now + "\n");
    now.leaksSince(before).forEach(it -> problems.add(machine + " leaks " + it));
  }

  /** The users' models have no refused writes, so no disk is filled. */
  private static Set<Fault> faultKinds() {
    Set<Fault> kinds = EnumSet.complementOf(EnumSet.of(Fault.DISK_FULL));
    if (!property("faults").isEmpty()) {
      List<String> names = List.of(property("faults").toUpperCase(Locale.ROOT).split(",", -1));
      assertThat(names).as("ASHLAR_FAULTS").isSubsetOf(kinds.stream().map(Fault::name).toList());
      kinds.removeIf(it -> !names.contains(it.name()));
    }
    return kinds;
  }

  static String property(String name) {
    String value = System.getProperty("soak." + name);
    assertThat(value).as("soak.%s, which deploy/dev/soak sets", name).isNotNull();
    return value;
  }
}
