package io.ashlar.sanity.scripts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code deploy/image/lib/packages} on a local apt repository that has SHA-512, as Ubuntu's do. */
final class PackagesTest {
  private static final String APT = "export APT_CONFIG=$PWD/apt.conf; ";
  private static final String UNPACK = "deploy/image/lib/packages out libc6 && cat out/version";

  private ScriptTree tree;

  @BeforeEach
  void createRepository(@TempDir Path root) throws Exception {
    assumeTrue(Files.exists(Path.of("/usr/bin/apt-get")), "needs apt");
    tree = new ScriptTree(root);
    tree.copy("deploy/image/lib/packages");
    Files.writeString(
        root.resolve("apt.conf"),
        "Dir \"%s/apt\"; Dir::State::status \"/dev/null\"; APT::Sandbox::User \"root\";\n"
            .formatted(root));
    tree.fake(
        "publish",
        """
        set -e; umask 022; rm -rf repo
        mkdir -p repo deb/DEBIAN apt/etc/apt apt/var/lib/apt/lists/partial apt/var/cache/apt/archives/partial
        echo "deb [trusted=yes] copy:$PWD/repo ./" >apt/etc/apt/sources.list
        echo "version $1" >deb/version
        printf '%s: %s\\n' Package libc6 Version $1 Architecture all Maintainer a Description a >deb/DEBIAN/control
        dpkg-deb -Znone -b deb repo/$1.deb
        cd repo
        cp ../deb/DEBIAN/control Packages
        printf '%s: %s\\n' Filename ./$1.deb Size $(wc -c <$1.deb) >>Packages
        for bits in 256 512; do echo SHA$bits: $(sha${bits}sum <$1.deb | cut -d' ' -f1); done >>Packages
        touch -d 200$1-01-01 Packages
        """);
  }

  @Test
  void printsTheSha256() throws Exception {
    assertThat(tree.run(APT + "./publish 1 && " + UNPACK))
        .containsPattern("libc6 1 \\p{XDigit}{64}\n")
        .endsWith("version 1\nexit 0");
  }

  @Test
  void updatesListsThatNameADroppedFile() throws Exception {
    assertThat(tree.run(APT + "./publish 1 && apt-get update -qq && ./publish 2 && " + UNPACK))
        .endsWith("version 2\nexit 0");
  }
}
