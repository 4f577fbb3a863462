package io.ashlar.sanity.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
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
    tree.copy(".ci/run", "deploy/dev/verify", "deploy/dev/lib/tiers", "deploy/dev/lib/turn");
    tree.fake("deploy/dev/prepare", "true");
    tree.fake("deploy/dev/lib/cgroup-v1", "true");
    tree.fake("bin/git", "echo $COMMIT");
    for (String check : List.of("10-build", "73-faults", "80-kubernetes", "99-new")) {
      tree.fake("sanity-tests/checks/" + check, "echo ran ${0##*-} $ASHLAR_COUNTS $1 $CI");
    }
  }

  @Test
  void defaultTierIsTheSameInCi() throws Exception {
    assertThat(ran("deploy/dev/verify"))
        .containsExactly("build short", "faults short")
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
        .containsExactly("build small", "faults full --full", "kubernetes small", "new small");
  }

  @Test
  void rotationReachesEveryCheckWithinTheBudget() throws Exception {
    List<String> rotated = new ArrayList<>();
    for (int commit = 0; commit < 6; commit++) {
      List<String> ran = ran("COMMIT=" + commit + " .ci/run");
      assertThat(ran).contains("build short true", "kubernetes short true");
      List<String> share = ran.stream().filter(line -> line.contains("small")).toList();
      assertThat(share).hasSize(1);
      rotated.addAll(share);
    }
    assertThat(rotated).containsOnly("faults small true", "new small true");
  }

  @Test
  void ciSkipsOnlyRotatingChecksNearItsTimeLimit() throws Exception {
    assertThat(tree.run("ASHLAR_SHARE=2 ASHLAR_CI_MINUTES=0 .ci/run"))
        .endsWith("1 skipped: 99-new\n3 passed, 0 failed\nexit 0");
  }

  @Test
  void cgroupV2SkipsKubernetesOnlyInAll() throws Exception {
    tree.fake("deploy/dev/lib/cgroup-v1", "false");
    assertThat(tree.run("deploy/dev/verify")).doesNotContain("SKIP").endsWith("exit 0");
    assertThat(tree.run("deploy/dev/verify --all"))
        .contains("SKIP 80-kubernetes: needs cgroup v1")
        .endsWith("3 passed, 0 failed\nexit 0");
    for (String command : List.of("deploy/dev/verify kubernetes", ".ci/run")) {
      assertThat(tree.run(command)).endsWith("1 failed: 80-kubernetes\nexit 1");
    }
  }

  @Test
  void aFailureFailsTheRunButLaterChecksStillRun() throws Exception {
    tree.fake("sanity-tests/checks/10-build", "false");
    assertThat(tree.run("deploy/dev/verify")).endsWith("1 passed, 1 failed: 10-build\nexit 1");
  }

  @Test
  void badArgumentsRunNothing() throws Exception {
    for (String arguments : List.of("build typo", "--fast", "--all build", "--all --full", "''")) {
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
