package io.ashlar.sanity.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code run-on} changes only the cluster that is named, and only if that has no Ashlar. */
final class RunOnTest {
  private static final String RUN = "sanity-tests/kubernetes/run-on";

  private ScriptTree tree;

  @BeforeEach
  void createTree(@TempDir Path root) throws IOException {
    tree = new ScriptTree(root);
    tree.copy(
        RUN,
        "deploy/package/names",
        "deploy/package/lib/registry",
        "deploy/helm/ashlar/Chart.yaml");
    tree.fake(
        "bin/kubectl",
        "case $* in config*) echo $3;; get*${HAS:-nothing}*) echo found;; get*) exit ${DOWN:-0};;"
            + " esac");
    tree.fake("bin/helm", "echo helm $1 $(cat $KUBECONFIG) >&2");
    tree.fake("sanity-tests/kubernetes/lib/driver-image", "echo driver.tar");
    tree.fake("sanity-tests/kubernetes/lib/images", "echo images");
    tree.fake("deploy/dev/lib/scenario", "echo ran $1");
  }

  @Test
  void installsOnceInTheNamedContext() throws Exception {
    assertThat(tree.run(RUN + " staging --load 'echo load' --scenarios A,B").lines())
        .containsExactly(
            "load driver.tar",
            "load images/writer.tar",
            "helm install --context=staging",
            "ran A,B",
            "helm uninstall --context=staging",
            "exit 0");
  }

  @Test
  void neverAssumesTheCurrentContext() throws Exception {
    for (String context : List.of("", "''")) {
      assertThat(tree.run(RUN + " --load true " + context))
          .startsWith("run-on: name the cluster")
          .endsWith("exit 2");
    }
  }

  @Test
  void refusesAClusterThatHasAshlarOrCannotBeRead() throws Exception {
    for (String state : List.of("HAS=csidriver ", "HAS=crd ", "DOWN=1 ")) {
      assertThat(tree.run(state + RUN + " staging --load echo --scenarios A"))
          .doesNotContain("driver.tar")
          .endsWith("exit 1");
    }
  }
}
