package io.ashlar.sanity.packages;

import static io.ashlar.sanity.fixture.Checkout.TOP;
import static io.ashlar.sanity.fixture.Checkout.locate;
import static io.ashlar.sanity.fixture.Checkout.shell;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/** The packages under test, and the tools that consume them. */
final class Inputs {
  private Inputs() {}

  static Path packages() {
    return Path.of(
        Objects.requireNonNull(
            System.getenv("ASHLAR_PACKAGES"),
            "ASHLAR_PACKAGES is not set: run the test through deploy/dev/verify"));
  }

  /** The "tarball", "image" or "chart". */
  static Path path(String kind) throws IOException, InterruptedException {
    return packages().resolve(named(kind + "_file"));
  }

  static String version() throws IOException, InterruptedException {
    return named("version");
  }

  static Path helm() throws IOException, InterruptedException {
    return locate(
        "command -v helm || { bin=$(sanity-tests/kubernetes/lib/tools helm); echo $bin/helm; }");
  }

  /** Unpacked, not installed: the package would start a registry on all interfaces. */
  static Path registry(Path work) throws IOException, InterruptedException {
    shell("%s/deploy/image/lib/packages %s/registry-package docker-registry", TOP, work);
    return work.resolve("registry-package/usr/bin/docker-registry");
  }

  private static String named(String variable) throws IOException, InterruptedException {
    return shell("bash -ec '. %s/deploy/package/names; echo $%s'", TOP, variable);
  }
}
