package io.ashlar.sanity.compat;

import static io.ashlar.sanity.internal.fixture.Checkout.TOP;
import static io.ashlar.sanity.internal.fixture.Checkout.locate;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The releases that this checkout stays compatible with, oldest first. */
public enum Release {
  V0_1_0("92c968b", 1),
  V0_2_0("ec534e11", 2),
  V0_3_0("94c827a4", 3),
  V0_4_0("d3f74c57", 4),
  V0_5_0("5a8fae9a", 5),
  V0_6_0("16bbf491", 6);

  private final String commit;
  private final int featureLevel;

  Release(String commit, int featureLevel) {
    this.commit = commit;
    this.featureLevel = featureLevel;
  }

  /** The checkout under test. */
  public static Path checkout() {
    return TOP;
  }

  /** The releases that cluster tests run with: all, or the commits in -Dashlar.releases. */
  static List<Release> selected() {
    String commits = System.getProperty("ashlar.releases");
    return commits == null
        ? List.of(values())
        : Stream.of(commits.split(",")).map(Release::ofCommit).toList();
  }

  public static Release latest() {
    return List.of(values()).getLast();
  }

  static Release ofCommit(String commit) {
    return Stream.of(values())
        .filter(release -> release.commit.equals(commit))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "'%s' is not a release: expected one of %s"
                        .formatted(commit, List.of(values()))));
  }

  /** The highest feature level that the release supports. */
  public int featureLevel() {
    return featureLevel;
  }

  /** Whether it has backups, the recovery catalog and the other features of level 2. */
  public boolean hasLevel2() {
    return featureLevel >= 2;
  }

  /** Whether it has the trash, disk classes and the other features of level 3. */
  boolean hasLevel3() {
    return featureLevel >= 3;
  }

  /** Whether it has encrypted targets, linked clones and the other features of level 4. */
  boolean hasLevel4() {
    return featureLevel >= 4;
  }

  /** Whether it has mirrors, history notes and the other features of level 5. */
  boolean hasLevel5() {
    return featureLevel >= 5;
  }

  /** Whether it has comparisons, takeover notes and the other features of level 6. */
  boolean hasLevel6() {
    return featureLevel >= 6;
  }

  /** The release's source tree, built on first use. */
  public Path tree() throws IOException, InterruptedException {
    return locate("deploy/dev/lib/release " + commit);
  }

  /** A file that {@link FixtureGenerator} captured from the release. */
  Path fixture(String name) {
    return checkout().resolve("sanity-tests/fixtures").resolve(commit).resolve(name);
  }

  @Override
  public String toString() {
    return commit;
  }
}
