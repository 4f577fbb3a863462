package io.ashlar.sanity.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which package source the JDK is installed from. The package managers are fakes. */
final class InstallJdkTest {
  private static final String INSTALL = "deploy/dev/lib/install-jdk";
  private static final String APT_HAS_TEMURIN =
      "case $2 in temurin*) echo 'Candidate: 25.0.1' ;; *) echo 'Candidate: (none)' ;; esac";

  private ScriptTree tree;

  @BeforeEach
  void createTree(@TempDir Path root) throws IOException {
    tree = new ScriptTree(root);
    tree.copy(INSTALL, "deploy/dev/lib/apt-install", "deploy/dev/lib/progress");
    tree.fake("bin/id", "echo 0");
    tree.fake("bin/apt-get", "echo \"$@\" >>calls");
    tree.fake("bin/apt-cache", "true");
    tree.fake("bin/micromamba", "false");
  }

  @Test
  void prefersApt() throws Exception {
    tree.fake("bin/apt-cache", APT_HAS_TEMURIN);
    assertThat(tree.run(INSTALL)).doesNotContain("conda").endsWith("exit 0");
    assertThat(tree.root().resolve("calls")).content().contains("install -y temurin-25-jdk");
  }

  @Test
  void linksACondaJdkWhereMavenFindsIt() throws Exception {
    tree.fake("bin/micromamba", "mkdir -p \"$4/lib/jvm/bin\"");
    assertThat(tree.run(INSTALL)).endsWith("exit 0");
    assertThat(tree.root().resolve(".jdks/ashlar-25/bin")).isDirectory();
  }

  @Test
  void printsTheAptCommandWithoutRoot() throws Exception {
    tree.fake("bin/id", "echo 1000");
    tree.fake("bin/apt-cache", APT_HAS_TEMURIN);
    assertThat(tree.run(INSTALL))
        .contains("sudo apt-get install -y temurin-25-jdk")
        .endsWith("exit 1");
    assertThat(tree.root().resolve("calls")).doesNotExist();
  }

  @Test
  void printsADownloadCommandWithoutAPackageSource() throws Exception {
    assertThat(tree.run(INSTALL)).contains("curl -fL https://api.adoptium.net/").endsWith("exit 1");
  }
}
