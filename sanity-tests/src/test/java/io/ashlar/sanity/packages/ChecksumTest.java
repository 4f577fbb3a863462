package io.ashlar.sanity.packages;

import static io.ashlar.sanity.fixture.Checkout.TOP;
import static io.ashlar.sanity.fixture.Checkout.shell;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The packages match their checksums, and their build is reproducible. */
@Tag("server")
final class ChecksumTest {
  @Test
  void theFilesMatch() throws Exception {
    assertThat(shell("cd %s; sha256sum --check SHA256SUMS", Inputs.packages()))
        .contains(Inputs.path("tarball").getFileName() + ": OK");
  }

  @Test
  @EnabledIfSystemProperty(named = "ashlar.rebuild", matches = "true")
  void aSecondBuildGivesTheSameBytes(@TempDir Path second) throws Exception {
    shell("%s/deploy/package/build %s", TOP, second);
    assertThat(second.resolve("SHA256SUMS"))
        .hasSameTextualContentAs(Inputs.packages().resolve("SHA256SUMS"));
  }
}
