package io.ashlar.sanity.checks;

import static io.ashlar.sanity.checks.ProductFeature.ACCESS;
import static io.ashlar.sanity.checks.ProductFeature.API;
import static io.ashlar.sanity.checks.ProductFeature.BENCH;
import static io.ashlar.sanity.checks.ProductFeature.CLONES;
import static io.ashlar.sanity.checks.ProductFeature.COMPARISON;
import static io.ashlar.sanity.checks.ProductFeature.CONTROL_PLANE;
import static io.ashlar.sanity.checks.ProductFeature.DISKS;
import static io.ashlar.sanity.checks.ProductFeature.ENCRYPTION;
import static io.ashlar.sanity.checks.ProductFeature.FRONT_ENDS;
import static io.ashlar.sanity.checks.ProductFeature.KUBERNETES_INTEGRATION;
import static io.ashlar.sanity.checks.ProductFeature.MOUNTS;
import static io.ashlar.sanity.checks.ProductFeature.MULTI_ATTACH;
import static io.ashlar.sanity.checks.ProductFeature.NODE_DAEMON;
import static io.ashlar.sanity.checks.ProductFeature.NODE_IDENTITY;
import static io.ashlar.sanity.checks.ProductFeature.PLACEMENT;
import static io.ashlar.sanity.checks.ProductFeature.RECOVERY;
import static io.ashlar.sanity.checks.ProductFeature.REPLICATION;
import static io.ashlar.sanity.checks.ProductFeature.SNAPSHOTS;
import static io.ashlar.sanity.checks.ProductFeature.SPACE;
import static io.ashlar.sanity.checks.ProductFeature.STORE;
import static io.ashlar.sanity.checks.ProductFeature.VOLUMES;

import io.ashlar.sanity.checks.Check.Need;
import io.ashlar.sanity.checks.Check.Sharing;
import io.ashlar.sanity.checks.Check.Tier;

/**
 * The checks that are not JUnit classes of this module. One without a command runs the script of
 * its name in {@code sanity-tests/checks}, with {@code --full} for large counts.
 */
@Check(name = "05-lint", tier = Tier.CI, needs = Need.SOURCES, tools = "build", paths = ".")
@Check(
    name = "06-ui-static",
    tier = Tier.CI,
    needs = Need.SOURCES,
    tools = "build",
    paths = {"^controller/ui/", "^controller/daemon/src/main/resources/"},
    before = "controller/ui/scripts/install --dev",
    command = "for task in lint typecheck test; do npm -C controller/ui run -s $task; done")
@Check(
    name = "09-manual",
    tier = Tier.CI,
    needs = Need.SOURCES,
    tools = "build",
    paths = {"\\.md$", "^docs/", "^mkdocs\\.yml$"},
    before = "deploy/dev/manual build",
    command =
        "deploy/dev/lib/module-tests -pl :controller,:cli -am '-Dtest=Manual*Test'"
            + " -Dsurefire.failIfNoSpecifiedTests=false")
@Check(name = "10-build", tier = Tier.DEFAULT, needs = Need.CLASSES, tools = "unit", paths = ".")
@Check(
    name = "11-slow-tests",
    tier = Tier.CI,
    needs = Need.CLASSES,
    tools = "unit",
    paths = {"\\.java$", "pom\\.xml$", "^\\.mvn/"},
    command =
        "deploy/dev/lib/module-tests -Dgroups=slow -Dtest.groups.excluded=kernel,server"
            + " -Dsurefire.tier=4")
@Check(
    name = "20-simulation",
    tier = Tier.SHORT,
    needs = Need.CLASSES,
    sharing = Sharing.BACKGROUND,
    tools = "build",
    covers = {REPLICATION, STORE, DISKS},
    paths = "^replication/engine/src/test/.*/sim/")
@Check(
    name = "21-cluster-simulation",
    tier = Tier.CI,
    needs = Need.CLASSES,
    sharing = Sharing.BACKGROUND,
    tools = "build",
    paths = {"^controller/daemon/src/", "^sanity-tests/planted-controller/"})
@Check(
    name = "22-variant-simulation",
    needs = Need.CLASSES,
    sharing = Sharing.BACKGROUND,
    tools = "build",
    covers = {REPLICATION, STORE, DISKS, NODE_IDENTITY, COMPARISON, CLONES, MULTI_ATTACH},
    paths = "^replication/engine/src/test/.*/sim/")
@Check(
    name = "25-store",
    needs = Need.CLASSES,
    tools = "build",
    covers = {STORE, DISKS, SNAPSHOTS},
    paths = "^replication/engine/src/test/.*/store/")
@Check(
    name = "29-planted-compile",
    tier = Tier.CI,
    needs = Need.CLASSES,
    sharing = Sharing.BACKGROUND,
    tools = "build",
    paths = {"^(replication/\\w+|controller/daemon)/src/main/", "^sanity-tests/planted"})
@Check(
    name = "30-planted",
    tier = Tier.NIGHTLY,
    needs = Need.CLASSES,
    tools = "build",
    paths = {"^replication/(common|engine)/src/", "^sanity-tests/planted/"})
@Check(
    name = "31-planted-controller",
    tier = Tier.NIGHTLY,
    needs = Need.CLASSES,
    tools = "build",
    paths = {"^controller/daemon/src/", "^sanity-tests/planted-controller/"},
    command = "seq 0 1 | xargs -P 2 -I {} env PART={}/2 sanity-tests/planted/run --controller 2000")
@Check(name = "35-model", paths = "^sanity-tests/model/")
@Check(
    name = "40-csi-descriptor",
    paths = {"^sanity-tests/go/csi", "/csi\\.proto$"})
@Check(
    name = "45-kernel",
    covers = {NODE_DAEMON, FRONT_ENDS, MOUNTS})
@Check(
    name = "46-cluster-stores",
    covers = {CONTROL_PLANE, ACCESS, ENCRYPTION, KUBERNETES_INTEGRATION},
    paths = {"/controller-policy\\.", "/(declared-resources|single-sign-on)\\.yaml"})
@Check(
    name = "47-restored-store",
    covers = {RECOVERY, CONTROL_PLANE})
@Check(name = "48-controllers", covers = CONTROL_PLANE)
@Check(
    name = "50-csi-sanity",
    tier = Tier.DEFAULT,
    sharing = Sharing.MACHINE,
    tools = "demo",
    paths = {"/src/main/", "^deploy/(dev/|launch)", "pom\\.xml$"})
@Check(
    name = "52-command-line",
    covers = {API, VOLUMES, SNAPSHOTS})
@Check(name = "53-group-snapshots", covers = SNAPSHOTS)
@Check(
    name = "54-drain",
    covers = {PLACEMENT, REPLICATION})
@Check(
    name = "55-bad-input",
    covers = {API, FRONT_ENDS, REPLICATION})
@Check(
    name = "56-bad-disk",
    covers = {DISKS, STORE})
@Check(
    name = "57-space",
    covers = {STORE, SPACE, VOLUMES})
@Check(
    name = "58-disks",
    covers = {DISKS, STORE})
@Check(name = "59-compression", covers = ENCRYPTION)
@Check(name = "59-encryption", covers = ENCRYPTION)
@Check(
    name = "60-demo",
    tier = Tier.DEFAULT,
    tools = "demo",
    paths = {"/src/main/", "^deploy/(dev/|launch)", "pom\\.xml$"})
@Check(
    name = "60-demo-loopback",
    tier = Tier.CI,
    needs = Need.LOOPBACK,
    sharing = Sharing.MACHINE,
    tools = "loopback",
    paths = {"/src/main/", "^deploy/(dev/|launch)", "pom\\.xml$"})
@Check(name = "62-chart", paths = "^deploy/(helm|manifests|examples)/")
@Check(
    name = "65-dockerfile",
    tier = Tier.NIGHTLY,
    paths = {"^Dockerfile$", "^deploy/image/"})
@Check(
    name = "65-image",
    paths = {"^deploy/(image/|launch|record)", "pom\\.xml$"})
@Check(
    name = "70-kill-loops",
    covers = {NODE_DAEMON, STORE, FRONT_ENDS, MOUNTS})
@Check(name = "72-database", covers = SNAPSHOTS)
@Check(name = "73-faults", tier = Tier.SHORT, tools = "verify", covers = REPLICATION)
@Check(
    name = "74-rolling-reboot",
    covers = {REPLICATION, NODE_DAEMON})
@Check(name = "75-calm", covers = REPLICATION)
@Check(name = "77-full-disk", covers = STORE)
@Check(
    name = "80-external-storage",
    tier = Tier.NIGHTLY,
    needs = Need.PACKAGES,
    covers = KUBERNETES_INTEGRATION,
    paths = "^sanity-tests/kubernetes/(suite|driver\\.yaml|lib/suite-report)")
@Check(
    name = "80-kubernetes",
    covers = {KUBERNETES_INTEGRATION, VOLUMES},
    paths = {"^deploy/(helm|manifests|examples)/", "^sanity-tests/kubernetes/"})
@Check(
    name = "87-laptop",
    tier = Tier.NIGHTLY,
    paths = {
      "^Dockerfile$",
      "^deploy/(plugin/|examples/(values/|postgres|trial-bucket))",
      "^sanity-tests/kubernetes/(laptop/|on-kind)"
    },
    command = "sanity-tests/kubernetes/laptop/run")
@Check(name = "89-systemd", tier = Tier.GUEST, paths = "^deploy/package/")
@Check(name = "90-bench", tier = Tier.BENCHMARK, covers = BENCH)
@Check(
    name = "91-controller-scale",
    tier = Tier.BENCHMARK,
    tools = "tests browser",
    covers = CONTROL_PLANE)
@Check(name = "93-data-loops", covers = NODE_DAEMON)
@Check(name = "94-controller-benchmark", tier = Tier.BENCHMARK, covers = CONTROL_PLANE)
@Check(name = "94-node-scale", tier = Tier.BENCHMARK, covers = STORE)
final class Scripts {
  private Scripts() {}
}
