package io.ashlar.sanity.packages;

import static io.ashlar.sanity.fixture.Checkout.TOP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.sanity.cluster.Commands;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code deploy/package/push} against a real registry on loopback. */
@Tag("server")
final class PushTest {
  @TempDir private Path work;
  @AutoClose private Registry registry;
  private String repository;

  @BeforeEach
  void startRegistry() throws Exception {
    registry = new Registry(Inputs.registry(work), work, 0, List.of());
    repository = registry.address() + "/storage/ashlar";
  }

  @Test
  void thePrintedDigestPullsTheImageThatWasBuilt() throws Exception {
    Path image = Inputs.path("image");
    String output = push(image.getParent(), "--insecure", repository);
    Matcher name = Pattern.compile("--set image.name=(\\S+)@(sha256:\\w{64})").matcher(output);
    assertThat(name.find()).as(output).isTrue();
    assertThat(inspect("docker://" + name.group(1), "--format={{.Digest}}"))
        .isEqualTo(name.group(2));

    String pulled = "oci:" + work.resolve("pulled");
    String source = "docker://" + repository + "@" + name.group(2);
    var _ = Commands.run(300, List.of("skopeo", "copy", "--src-tls-verify=false", source, pulled));
    assertThat(inspect(pulled, "--config"))
        .contains("diff_ids")
        .isEqualTo(inspect("oci-archive:" + image, "--config"));
  }

  @Test
  void plainHttpMustBeRequested() {
    assertThatThrownBy(() -> push(Inputs.path("image").getParent(), repository))
        .hasMessageContaining("add --insecure");
    assertThat(work.resolve("data/docker")).doesNotExist();
  }

  @Test
  void badArgumentsAreExplained() {
    // There is no image in the directory, so nothing is sent even if validation lets a name
    // through.
    assertThatThrownBy(() -> push(work, repository))
        .hasMessageContaining("Run deploy/package/build first");
    assertThatThrownBy(() -> push(work)).hasMessageContaining("no destination");
    for (String name :
        List.of("ashlar", "storage/ashlar", "http://" + repository, repository + ":")) {
      assertThatThrownBy(() -> push(work, name)).hasMessageContaining("invalid destination");
    }
  }

  private static String push(Path from, String... arguments) throws Exception {
    List<String> command =
        new ArrayList<>(List.of(TOP + "/deploy/package/push", "--from", from.toString()));
    command.addAll(List.of(arguments));
    return Commands.run(300, command);
  }

  private static String inspect(String image, String option) throws Exception {
    return Commands.run(120, List.of("skopeo", "inspect", "--tls-verify=false", option, image));
  }
}
