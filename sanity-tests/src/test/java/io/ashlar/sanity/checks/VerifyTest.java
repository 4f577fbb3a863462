package io.ashlar.sanity.checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.sanity.scripts.ScriptTree;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which checks the runner selects, in what order it runs them, and how it reports them. */
@Timeout(300) // jobs meet at FIFOs, so a wrong schedule blocks
final class VerifyTest {
  private static final String PACKAGE = "io.ashlar.sanity.checks";
  private static final String SOURCES = "sanity-tests/src/test/java/";
  private static final String RUNNER = SOURCES + PACKAGE.replace('.', '/');
  private static final String REPORT = "echo ran ${0##*-} $ASHLAR_COUNTS $1";

  private final List<String> table = new ArrayList<>();
  private ScriptTree tree;

  @BeforeEach
  void createTree(@TempDir Path root) throws IOException {
    tree = new ScriptTree(root);
    tree.copy(RUNNER + "/Check.java", RUNNER + "/ProductFeature.java");
    tree.write(FeatureMap.FILE, "log STORE\nlog.*Cipher ENCRYPTION\ngc STORE\n");
    for (String script : List.of("prepare", "build", "lib/prefetch", "lib/privileges")) {
      tree.fake("deploy/dev/" + script, "true");
    }
    tree.fake("deploy/dev/lib/scenario", "echo ran $1 $ASHLAR_PROPERTIES $HEAP");
    script("10-build", "tier = DEFAULT, needs = CLASSES", REPORT);
    script("60-demo", "tier = DEFAULT", REPORT);
    script("73-faults", "tier = SHORT", REPORT);
    script("79-new", "covers = STORE", REPORT);
  }

  @Test
  void theDefaultTierShowsOutputOnlyOnAFailure() throws Exception {
    replace("10-build", "echo broken; false");
    assertThat(verify(""))
        .containsSubsequence("FAIL 10-build", "PASS 60-demo", "broken")
        .doesNotContain("ran ")
        .endsWith("1 passed, 1 failed: 10-build\nexit 1");
    assertThat(tree.root().resolve("target/check-logs/60-demo.log")).hasContent("ran demo short");
    assertThat(verify("CI=true --list")).startsWith("10-build short\n60-demo short\n2 checks");
  }

  @Test
  void theSummaryNamesATestThatFailedEarlyInALongLog() throws Exception {
    replace("10-build", "printf 'a() :: FAILED\\n\\tnot 1\\n\\t\\tat A.a\\n'; seq 200; false");
    assertThat(verify("")).containsSubsequence("\n200\n", "a() :: FAILED\n\tnot 1\ntotal ");
  }

  @Test
  void namesWorkWithAndWithoutTheNumber() throws Exception {
    assertThat(ran("73-faults new faults --record")).containsExactly("faults small", "new small");
    assertThat(ran("--short faults")).containsExactly("faults short");
    assertThat(ran("--large faults")).containsExactly("faults full --full");
  }

  @Test
  void allAndFullRunEveryCheck() throws Exception {
    assertThat(ran("--all")).hasSize(4).allMatch(line -> line.endsWith("small"));
    assertThat(ran("--full")).hasSize(4).allMatch(line -> line.endsWith("--full"));
    assertThat(ran("--full 73-faults"))
        .containsExactly("build small", "demo small", "faults full --full", "new small");
  }

  @Test
  void partsCoverEveryCheckOnceWhateverHasBeenMeasured() throws Exception {
    List<String> parts = new ArrayList<>();
    for (String part : List.of(" 1/3", "=2/3", " 3/3")) {
      parts.addAll(ran("--all --part" + part));
    }
    assertThat(parts).containsExactlyInAnyOrderElementsOf(ran("--all"));
  }

  @Test
  void aClassDeclaresItsRuns() throws Exception {
    declare(
        "a",
        "ATest",
        List.of(
            "name = 'a', properties = 'n=1', full = 'n=9', before = 'echo ran before'",
            "name = 'a', tests = {'#one', 'BTest'}, environment = 'HEAP=$1 g'"));
    assertThat(ran("a")).containsExactly("before", "ATest n=1", "ATest#one,BTest $1 g");
    assertThat(ran("--large a")).contains("ATest n=1 n=9");

    tree.fake("deploy/dev/lib/scenario", "test $1 != ATest");
    assertThat(verify("a")).endsWith("0 passed, 1 failed: a\nexit 1");
  }

  @Test
  void aFailedPreparationFailsTheCheck() throws Exception {
    declare("a", "ATest", List.of("name = 'a', before = {'false | cat', 'true'}"));
    assertThat(verify("a")).doesNotContain("ran ").endsWith("exit 1");
    tree.fake("deploy/dev/prepare", "false");
    assertThat(verify("new")).doesNotContain("ran ").endsWith("exit 1");
  }

  @Test
  void noCheckIsSilentlyLeftOut() throws Exception {
    replace("50-stray", REPORT);
    assertThat(verify("--ci")).contains("50-stray would never run").endsWith("exit 1");
    declare("a", "ATest", List.of("name = 'new'"));
    assertThat(verify("--ci")).contains("is taken").endsWith("exit 1");
    tree.write(SOURCES + "a/ATest.java", "package a;\n@Check(name = \"a\") class ATest {}");
    assertThat(verify("--ci")).contains("cannot read the checks").endsWith("exit 1");
  }

  @Test
  void consecutiveTurnsReachEveryCheckButGuestsAndBenchmarks() throws Exception {
    script("95-speed", "tier = BENCHMARK", REPORT);
    script("78-emulated", "tier = GUEST", REPORT);
    assertThat(ran("ASHLAR_TURN=8 --ci"))
        .containsExactly("build short", "demo short", "faults small");
    assertThat(ran("ASHLAR_TURN=9 --ci")).endsWith("faults short", "new small");
    assertThat(ran("--all --no-guests --no-benchmarks")).hasSize(4);
  }

  @Test
  void changedRunsTheChecksThatCoverOrContainAChange() throws Exception {
    declare("a", "ATest", List.of("name = 'a'"));
    commit();
    assertThat(ran("--changed")).isEmpty();

    tree.write("node/src/main/java/io/ashlar/log/BlockCipher.java", "");
    assertThat(ran("--changed")).as("a class of another feature").isEmpty();

    tree.write("node/src/main/java/io/ashlar/log/Tail.java", "");
    tree.write(SOURCES + "a/Support.java", "");
    replace("60-demo", "echo ran edited");
    assertThat(ran("--changed")).containsExactly("edited", "new small", "ATest");
  }

  @Test
  void ciAddsOnlyAffectedChecksThatFit() throws Exception {
    script("30-planted", "tier = NIGHTLY, covers = STORE", REPORT);
    script("57-space", "paths = '^node/'", REPORT);
    commit();
    assertThat(ran("--ci"))
        .containsExactly("build short", "demo short", "faults short")
        .isEqualTo(ran("ASHLAR_BASE=HEAD --ci"));

    tree.write("node/src/main/java/io/ashlar/gc/Collector.java", "");
    for (String base : List.of("HEAD", "0000000")) {
      assertThat(verify("ASHLAR_BASE=" + base + " --ci --list"))
          .contains("--due: 30-planted 79-new", "57-space small\n4 checks");
    }
  }

  @Test
  void simulatorsRunBesideTheUnitTestsAndEndBeforeAClusterThatRunsAlone() throws Exception {
    replace("10-build", "cat meeting");
    script(
        "20-simulation",
        "tier = SHORT, needs = CLASSES, sharing = BACKGROUND",
        "echo at priority $(nice) >meeting; sleep 0.3; false");
    tree.run("mkfifo meeting");

    assertThat(verify("--ci"))
        .containsPattern("at priority 1[0-9]")
        .containsSubsequence("FAIL 20-simulation", "ran demo")
        .endsWith("3 passed, 1 failed: 20-simulation\nexit 1");
  }

  @Test
  void onlyCiCompilesWithTheStaticChecks() throws Exception {
    tree.fake("deploy/dev/build", "echo ran $ASHLAR_BUILD");
    assertThat(ran("--ci")).startsWith("checked");
    assertThat(ran("build")).startsWith("tests");
  }

  @Test
  void ciFillsTheCachesFromTheBuildUntilAClusterRunsAlone() throws Exception {
    tree.fake("deploy/dev/build", "cat started");
    replace("10-build", "echo fetched >tested");
    tree.fake("deploy/dev/lib/prefetch", "echo beside >started; cat tested; false");
    tree.run("mkfifo started tested");

    assertThat(verify("--ci"))
        .containsSubsequence("beside", "fetched", "prefetch failed", "ran demo")
        .endsWith("3 passed, 0 failed\nexit 0");
  }

  @Test
  void twoTolerantClustersRunAtATime() throws Exception {
    script("a", "sharing = MACHINE", "cat meeting");
    script("b", "sharing = MACHINE", "sleep 0.3; touch met; echo >meeting");
    script("c", "sharing = MACHINE", "test -e met");
    tree.run("mkfifo meeting");

    assertThat(verify("new a b c"))
        .containsSubsequence("PASS c", "ran new")
        .endsWith("4 passed, 0 failed\nexit 0");
  }

  @Test
  void thePackagesAreBuiltFirstAndOnlyGivenToChecksThatNeedThem() throws Exception {
    declare("a", "ATest", List.of("name = 'a', tier = CI, needs = {KUBERNETES, PACKAGES}"));
    replace("73-faults", "echo ran faults from:$ASHLAR_PACKAGES");
    tree.fake("sanity-tests/kubernetes/run", "echo ran $1 ${2#$(pwd -P)/} $3 $4");
    tree.fake("deploy/package/names", "image_file=i.tar");
    tree.fake("deploy/package/build", "echo ran packaging");
    assertThat(ran("--ci"))
        .startsWith("packaging", "build short")
        .endsWith("faults from:", "--image target/package/i.tar --scenarios ATest");
    assertThat(ran("ASHLAR_PACKAGES=mine --ci"))
        .startsWith("build short")
        .endsWith("--image mine/i.tar --scenarios ATest");

    tree.fake("deploy/package/build", "false");
    assertThat(verify("--ci")).endsWith("3 passed, 1 failed: a\nexit 1");
  }

  @Test
  void aFailedBuildEndsCiAndItsBackgroundJobs() throws Exception {
    tree.fake("deploy/dev/build", "cat started; false");
    tree.fake("deploy/dev/lib/prefetch", "exec flock held sh -c 'echo >started; sleep 600'");
    tree.run("mkfifo started");

    assertThat(verify("--ci"))
        .doesNotContain("ran build")
        .endsWith("the build failed, so no check ran\nexit 1");
    assertThat(tree.run("flock -w 30 held true")).isEqualTo("exit 0");
  }

  @Test
  void ciStartsFromSourceAndLetsACheckCleanUpAfterASignal() throws Exception {
    tree.copy(".ci/run", "deploy/dev/verify");
    tree.run("cp -n '%s'/* %s".formatted(Path.of("..", RUNNER).toRealPath(), RUNNER));
    tree.fake("deploy/dev/jdk", "echo " + System.getProperty("java.home"));
    replace("60-demo", "trap ': >cleaned; exit 1' TERM; sleep 600 & echo >started; wait");

    assertThat(tree.run("mkfifo started; .ci/run & cat started; kill $!; wait $!"))
        .contains("PASS 10-build")
        .doesNotContain("ran faults")
        .doesNotEndWith("exit 0");
    assertThat(tree.root().resolve("cleaned")).exists();
  }

  @Test
  void dueRunsWhatHasChangedSinceItsPassInTheLogTheOldestFirst() throws Exception {
    script("57-space", "covers = STORE", REPORT);
    commit();
    recordPasses("new 60", "build 60", "faults/short 9", "torn line");
    recordPasses("space 60", "demo 60");
    assertThat(verify("--due 60 --list")).startsWith("73-faults small  no pass\n1 checks");
    recordPasses("faults 60");
    assertThat(verify("--due 60")).endsWith("0 passed, 0 failed\nexit 0");

    tree.write("node/src/main/java/io/ashlar/gc/Collector.java", "");
    assertThat(verify("--due 1 --list"))
        .containsPattern("^79-new small  changed since \\w+: STORE\n1 checks");
    assertThat(ran("--due 60")).containsExactly("new small", "space small");
  }

  @Test
  void thePrintedTrailersRecordOnlyPassesAndTheirUncommittedChanges() throws Exception {
    commit();
    replace("79-new", "true");
    replace("73-faults", "false");
    List<String> trailers =
        verify("new faults").lines().filter(it -> it.startsWith("Passed: ")).toList();
    assertThat(trailers).singleElement().asString().matches("Passed: new \\d+ \\w+-dirty( cpu=0)?");

    git("commit -qam 'b\n\n" + trailers.getFirst() + "'");
    assertThat(verify("--due 60 --list")).contains("73-faults").doesNotContain("79-new");
  }

  @Test
  void checksThatMostlyWaitedShareTheMachine() throws Exception {
    script("a", "covers = STORE", "cat meeting");
    script("b", "covers = STORE", "echo >meeting");
    commit();
    git(
        "commit -q --allow-empty -m 'b\n\n"
            + "Passed: a 60 - cpu=20\n"
            + "Passed: b 60 - cpu=60\n"
            + "Passed: new 60 - cpu=61'");
    tree.run("mkfifo meeting");
    assertThat(verify("new a b"))
        .contains("3 checks, roughly 2 min")
        .containsSubsequence("PASS a", "ran new")
        .endsWith("3 passed, 0 failed\nexit 0");
  }

  @Test
  void aChecksCpuTimeIncludesItsDaemonsAndNotItsNeighbour() throws Exception {
    Optional<CpuAccount> account = CpuAccount.open();
    assumeTrue(account.isPresent(), "this user cannot create a cgroup");
    var _ = account.get().close();
    String daemon = "setsid -f sh -c \"(ulimit -t 2; while :; do :; done); echo >meeting\"";
    script("a", "sharing = MACHINE", daemon + "; cat meeting; echo >end");
    script("b", "sharing = MACHINE", "cat end");
    commit();
    tree.run("mkfifo meeting end");
    assertThat(verify("a b"))
        .containsPattern("Passed: a .* cpu=[12]\n")
        .containsPattern("Passed: b .* cpu=0\n");
  }

  @Test
  void aMalformedFeatureMapIsNamed() throws Exception {
    commit();
    tree.write(FeatureMap.FILE, "log STORAGE");
    assertThat(verify("--changed")).contains("features.txt: 'log STORAGE'").endsWith("exit 1");
  }

  @Test
  void missingPrivilegesSkipChecksExceptInCi() throws Exception {
    script("60-demo-loopback", "tier = CI, needs = LOOPBACK", REPORT);
    tree.fake("deploy/dev/lib/privileges", "echo no FUSE; false");
    assertThat(verify(""))
        .startsWith("verify: no FUSE")
        .contains("PASS 60-demo-loopback")
        .endsWith("1 skipped: 60-demo\n2 passed, 0 failed, 1 skipped\nexit 0");
    for (String line : List.of("demo", "CI=true", "--ci")) {
      assertThat(verify(line)).contains("no FUSE").endsWith("exit 1");
    }
  }

  @Test
  void aSharedClusterIsUsedLastAndRemovedOnce() throws Exception {
    tree.fake("sanity-tests/kubernetes/cluster", "echo ran $1");
    tree.fake(
        "sanity-tests/kubernetes/run",
        "test -e $ASHLAR_SHARED_CLUSTER || echo ran up $1; mkdir -p $ASHLAR_SHARED_CLUSTER/nodes");
    String shared = ", needs = KUBERNETES, sharing = CLUSTER";
    declare("a", "ATest", List.of("name = 'a'" + shared, "name = 'b'" + shared));
    assertThat(ran("a new b")).containsExactly("new small", "up --shared", "down");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "build typo",
        "--fast",
        "--all build",
        "--all --full",
        "--large",
        "--part 3/2",
        "--part",
        "--due",
        "--due x",
        "--due 1",
        "--due 30 build",
        "ASHLAR_SHARE=3 --ci",
        "ASHLAR_TURN=x --ci"
      })
  void badArgumentsRunNothing(String line) throws Exception {
    assertThat(verify(line)).startsWith("verify: ").doesNotContain("ran ").endsWith("exit 2");
  }

  private void script(String name, String attributes, String body) throws IOException {
    replace(name, body);
    table.add("name = '" + name + "', " + attributes);
    declare(PACKAGE, "Scripts", table);
  }

  private void replace(String script, String body) throws IOException {
    tree.fake("sanity-tests/checks/" + script, body);
  }

  private void declare(String inPackage, String type, List<String> annotations) throws IOException {
    StringBuilder source =
        new StringBuilder("package %s; import %s.Check;".formatted(inPackage, PACKAGE));
    for (String constants : List.of("Tier", "Need", "Sharing")) {
      source.append("import static %s.Check.%s.*;".formatted(PACKAGE, constants));
    }
    source.append("import static %s.ProductFeature.*;".formatted(PACKAGE));
    annotations.forEach(each -> source.append("\n@Check(" + each.replace('\'', '"') + ")"));
    tree.write(
        SOURCES + inPackage.replace('.', '/') + "/" + type + ".java",
        source + " class " + type + " {}");
  }

  private void commit() throws Exception {
    tree.write(".gitignore", "target\n");
    git("init -qb main && git add .");
    git("commit -qm a");
  }

  /** Each is a name and a duration, and has passed at the present commit. */
  private void recordPasses(String... passes) throws Exception {
    StringBuilder message = new StringBuilder("Record passes\n");
    for (String pass : passes) {
      message.append("\nPassed: ").append(pass).append(" $(git rev-parse --short=8 HEAD)");
    }
    git("commit -q --allow-empty -m \"" + message + "\"");
  }

  private void git(String arguments) throws Exception {
    assertThat(tree.run("git -c user.name=a -c user.email=a " + arguments)).isEqualTo("exit 0");
  }

  /** Takes variables and arguments, and returns the output followed by the line "exit N". */
  private String verify(String line) throws Exception {
    Map<String, String> environment =
        new HashMap<>(Map.of("HOME", tree.root().toString(), "PATH", "/usr/bin:/bin"));
    List<String> arguments = new ArrayList<>();
    for (String word : line.split(" ")) {
      if (word.matches("[A-Z_]+=.*")) {
        environment.put(word.split("=")[0], word.split("=")[1]);
      } else if (!word.isEmpty()) {
        arguments.add(word);
      }
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    int status = Verify.run(new Workspace(tree.root(), environment, out, out), arguments);
    return bytes.toString(StandardCharsets.UTF_8) + "exit " + status;
  }

  private List<String> ran(String line) throws Exception {
    String output = verify(line);
    assertThat(output).endsWith("exit 0");
    return output.lines().filter(it -> it.startsWith("ran ")).map(it -> it.substring(4)).toList();
  }
}
