package io.ashlar.sanity.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which checks {@code deploy/dev/verify} runs, and how it reports them. */
final class VerifyTest {
  private ScriptTree tree;

  @BeforeEach
  void createTree(@TempDir Path root) throws IOException {
    tree = new ScriptTree(root);
    tree.copy(".ci/run", "deploy/dev/verify", "deploy/dev/lib/background");
    tree.copy("deploy/dev/lib/tiers", "deploy/dev/lib/schedule", "deploy/dev/lib/affected");
    tree.fake("deploy/dev/prepare", "true");
    tree.fake("deploy/dev/build", "true");
    tree.fake("deploy/dev/lib/prefetch", "true");
    tree.fake("deploy/dev/lib/privileges", "true");
    tree.fake("deploy/dev/lib/times", "store ~200\nspace 200");
    tree.fake("deploy/dev/lib/affected.map", "");
    addChecks("10-build", "60-demo", "73-faults", "79-new");
  }

  private void addChecks(String... checks) throws IOException {
    for (String check : checks) {
      tree.fake("sanity-tests/checks/" + check, "echo ran ${0##*-} $ASHLAR_COUNTS $1");
    }
  }

  private void commitWithMap() throws Exception {
    addChecks("25-store", "30-planted", "57-space");
    tree.fake("deploy/dev/lib/affected.map", "^gc/ space st*\n^log/ store\n^gc/ planted");
    assertThat(
            tree.run(
                "git init -qb main && git add . && git -c user.name=a -c user.email=a commit -qm"
                    + " a"))
        .isEqualTo("exit 0");
  }

  @Test
  void defaultTierIsTheSameInCi() throws Exception {
    assertThat(ran("deploy/dev/verify"))
        .containsExactly("build short", "demo short")
        .isEqualTo(ran("CI=true deploy/dev/verify"));
  }

  @Test
  void namesWorkWithAndWithoutTheNumber() throws Exception {
    assertThat(ran("deploy/dev/verify 73-faults new faults"))
        .containsExactly("faults small", "new small");
  }

  @Test
  void allAndFullRunEveryCheck() throws Exception {
    assertThat(ran("deploy/dev/verify --all")).hasSize(4).allMatch(line -> line.endsWith("small"));
    assertThat(ran("deploy/dev/verify --full"))
        .hasSize(4)
        .allMatch(line -> line.endsWith("--full"));
    assertThat(ran("deploy/dev/verify --full 73-faults"))
        .containsExactly("build small", "demo small", "faults full --full", "new small");
  }

  @Test
  void partsCoverEveryCheckOnce() throws Exception {
    assertThat(ran("for i in 1 2 3; do deploy/dev/verify --all --part $i/3; done"))
        .containsExactlyInAnyOrderElementsOf(ran("deploy/dev/verify --all"));
  }

  @Test
  void consecutiveTurnsReachEveryCheckButGuestsAndBenchmarks() throws Exception {
    addChecks("95-speed");
    tree.fake("sanity-tests/checks/78-emulated", "deploy/dev/prepare guest; exit 1");
    assertThat(ran("ASHLAR_TURN=8 .ci/run"))
        .containsExactly("build short", "demo short", "faults small");
    assertThat(ran("ASHLAR_TURN=9 .ci/run"))
        .containsExactly("build short", "demo short", "faults short", "new small");
    assertThat(ran("deploy/dev/verify --all --no-guests --no-benchmarks")).hasSize(4);
  }

  @Test
  void changedRunsMappedChecksAndThoseOfChangedScenarios() throws Exception {
    tree.fake("sanity-tests/checks/79-new", "echo ran NewTest");
    tree.fake("sanity-tests/src/a/NewTest.java", "");
    commitWithMap();
    assertThat(ran("deploy/dev/verify --changed")).isEmpty();

    tree.fake("log/Tail.java", "");
    tree.fake("sanity-tests/src/a/Fixture.java", "");
    tree.fake("sanity-tests/checks/60-demo", "echo ran edited");
    assertThat(ran("deploy/dev/verify --changed"))
        .containsExactly("store small", "edited", "NewTest");
  }

  @Test
  void ciLeavesOutThePlantedBugsAndTheRotation() throws Exception {
    commitWithMap();
    assertThat(ran(".ci/run"))
        .containsExactly("build short", "demo short", "faults short")
        .isEqualTo(ran("ASHLAR_BASE=HEAD .ci/run"));
  }

  @Test
  void ciRunsARequestedShareBeforeAffectedChecksThatFit() throws Exception {
    commitWithMap();
    tree.fake("gc/Collector.java", "");
    for (String base : List.of("HEAD", "0000000")) {
      assertThat(tree.run("ASHLAR_SHARE=4 ASHLAR_BASE=" + base + " .ci/run"))
          .containsSubsequence("nightly run: 25-store 30-planted", "ran new", "ran space")
          .endsWith("5 passed, 0 failed\nexit 0");
    }
  }

  @Test
  void ciRunsSimulatorsBesideTheUnitTestsAndReportsTheirFailures() throws Exception {
    tree.fake("sanity-tests/checks/10-build", "cat meeting");
    tree.fake(
        "sanity-tests/checks/20-simulation", "echo at priority $(nice) >meeting; echo lost; false");

    assertThat(tree.run("mkfifo meeting; .ci/run"))
        .containsSubsequence(
            "at priority 19", "PASS 10-build", "lost", "FAIL 20-simulation", "ran demo")
        .endsWith("1 failed: 20-simulation\nexit 1");
  }

  @Test
  void ciRunsErrorProneFromTheBuildUntilAfterTheUnitTests() throws Exception {
    tree.fake("deploy/dev/build", "cat started");
    tree.fake("sanity-tests/checks/10-build", "echo warning >tested");
    tree.fake("sanity-tests/checks/08-java-static", "echo beside >started; cat tested; false");

    assertThat(tree.run("mkfifo started tested; .ci/run"))
        .containsSubsequence(
            "beside", "PASS 10-build", "warning", "FAIL 08-java-static", "ran demo")
        .endsWith("1 failed: 08-java-static\nexit 1");
  }

  @Test
  void ciFillsTheCachesFromTheBuildUntilTheFirstDaemon() throws Exception {
    tree.fake("deploy/dev/build", "cat started");
    tree.fake("sanity-tests/checks/10-build", "echo fetched >tested");
    tree.fake("deploy/dev/lib/prefetch", "echo beside >started; cat tested; false");

    assertThat(tree.run("mkfifo started tested; .ci/run"))
        .containsSubsequence("beside", "PASS 10-build", "fetched", "prefetch failed", "ran demo")
        .endsWith("3 passed, 0 failed\nexit 0");
  }

  @Test
  void ciBuildsThePackagesFirstAndOnlyForLifecycle() throws Exception {
    tree.fake("sanity-tests/checks/73-faults", "echo ran faults from:$ASHLAR_PACKAGES");
    tree.fake("sanity-tests/checks/80-lifecycle", "echo ran lifecycle from:$ASHLAR_PACKAGES");
    tree.fake("deploy/package/build", "echo ran packaging");
    assertThat(ran(".ci/run"))
        .startsWith("packaging", "build short")
        .endsWith("faults from:", "lifecycle from:target/package");
    assertThat(ran("ASHLAR_PACKAGES=mine .ci/run"))
        .startsWith("build short")
        .endsWith("lifecycle from:mine");

    tree.fake("deploy/package/build", "false");
    assertThat(ran(".ci/run")).endsWith("lifecycle from:");
  }

  @Test
  void aFailedBuildEndsCiAndItsBackgroundJobs() throws Exception {
    tree.fake("deploy/dev/build", "cat started; false");
    tree.fake("deploy/dev/lib/prefetch", "exec flock held sh -c 'echo >started; sleep 600'");

    assertThat(tree.run("mkfifo started; .ci/run; echo status $?; flock -w 30 held true"))
        .doesNotContain("ran build")
        .endsWith("the build failed, so no check ran\nstatus 1\nexit 0");
  }

  @Test
  void aCheckThatCanNeverFitFailsTheSelection() throws Exception {
    tree.fake("deploy/dev/lib/times", "new 2400");
    assertThat(tree.run(".ci/run"))
        .contains("79-new can never fit")
        .doesNotContain("ran ")
        .endsWith("exit 1");
  }

  @Test
  void everyCheckOfThisCheckoutFits() throws Exception {
    assertThat(new ScriptTree(Path.of("..").toRealPath()).run(".ci/run --list"))
        .contains("10-build short")
        .endsWith("exit 0");
  }

  @Test
  void dueRunsTheOldestPassesThatFitAndRecordsThem() throws Exception {
    tree.fake(
        "deploy/dev/lib/times",
        "build 60 2003-01-01T00:00 c\n"
            + "demo 60 2001-01-01T00:00 a\n"
            + "faults 60 2002-01-01T00:00 b\n"
            + "new ~60");
    assertThat(ran("deploy/dev/verify --due 2")).containsExactly("new small", "demo small");
    assertThat(tree.run("cat deploy/dev/lib/times"))
        .containsPattern("new \\d+ \\S+T\\S+ \\w+")
        .containsOnlyOnce("demo")
        .doesNotContain("2001-");

    tree.fake("sanity-tests/checks/73-faults", "false");
    assertThat(tree.run("deploy/dev/verify --due 1")).endsWith("1 failed: 73-faults\nexit 1");
    assertThat(tree.run("cat deploy/dev/lib/times")).contains("faults 60 2002-01-01T00:00 b");
  }

  @Test
  void aMapThatNamesNoCheckFails() throws Exception {
    tree.fake("deploy/dev/lib/affected.map", ". gone");
    assertThat(tree.run("deploy/dev/verify --changed")).contains("'gone'").endsWith("exit 1");
  }

  @Test
  void ciSkipsOnlyRotatingChecksNearItsTimeLimit() throws Exception {
    assertThat(tree.run("ASHLAR_SHARE=2 ASHLAR_CI_MINUTES=0 .ci/run"))
        .endsWith("1 skipped: 79-new\n3 passed, 0 failed, 1 skipped\nexit 0");
  }

  @Test
  void missingPrivilegesSkipChecksExceptInCi() throws Exception {
    addChecks("60-demo-loopback");
    tree.fake("deploy/dev/lib/privileges", "echo no FUSE; false");
    assertThat(tree.run("deploy/dev/verify"))
        .startsWith("verify: no FUSE")
        .contains("ran loopback")
        .endsWith("1 skipped: 60-demo\n2 passed, 0 failed, 1 skipped\nexit 0");
    for (String command :
        List.of("deploy/dev/verify demo", "CI=true deploy/dev/verify", ".ci/run")) {
      assertThat(tree.run(command)).contains("no FUSE").endsWith("exit 1");
    }
  }

  @Test
  void aSharedClusterIsUsedLastAndRemovedOnce() throws Exception {
    tree.fake("sanity-tests/kubernetes/cluster", "echo ran $1");
    tree.fake(
        "sanity-tests/kubernetes/run",
        "test -e $ASHLAR_SHARED_CLUSTER || echo ran up; mkdir -p $ASHLAR_SHARED_CLUSTER/nodes");
    tree.fake("sanity-tests/checks/85-a", "sanity-tests/kubernetes/run --shared");
    tree.fake("sanity-tests/checks/85-b", "sanity-tests/kubernetes/run --shared");
    assertThat(ran("deploy/dev/verify a new b")).containsExactly("new small", "up", "down");
  }

  @Test
  void aFailureFailsTheRunButLaterChecksStillRun() throws Exception {
    tree.fake("sanity-tests/checks/10-build", "false");
    assertThat(tree.run("deploy/dev/verify")).endsWith("1 passed, 1 failed: 10-build\nexit 1");
  }

  @Test
  void badArgumentsRunNothing() throws Exception {
    for (String arguments :
        List.of(
            "build typo",
            "--fast",
            "--all build",
            "--all --full",
            "--ci --record",
            "''",
            "--part 3/2",
            "--part",
            "--due",
            "--due x",
            "--due 1",
            "--due 30 build")) {
      assertThat(tree.run("deploy/dev/verify " + arguments))
          .startsWith("verify: ")
          .doesNotContain("ran ")
          .endsWith("exit 2");
    }
  }

  private List<String> ran(String command) throws Exception {
    String output = tree.run(command);
    assertThat(output).endsWith("exit 0");
    return output
        .lines()
        .filter(line -> line.startsWith("ran "))
        .map(line -> line.substring(4))
        .toList();
  }
}
