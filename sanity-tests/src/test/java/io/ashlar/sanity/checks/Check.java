package io.ashlar.sanity.checks;

import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Target;

/**
 * Makes a top-level test class a check of {@code deploy/dev/verify}. The class must also be a
 * {@code Scenario} or have the tag "server", which keeps it out of the unit tests.
 *
 * <p>Each annotation is one run, in its own JVM. Several with one name make up one check, whose
 * tier, needs, sharing, tools and covered code are those of the first.
 */
@Target(ElementType.TYPE)
@Repeatable(Check.Several.class)
public @interface Check {
  /** Lower case, with hyphens. A leading number only orders the checks, and is optional. */
  String name();

  Tier tier() default Tier.ROTATING;

  Need[] needs() default Need.ROOT;

  Sharing sharing() default Sharing.NONE;

  /** The groups of {@code deploy/dev/prepare} to install, separated by spaces. */
  String tools() default "tests";

  /** {@code --changed} selects it for their code, besides its own package and its paths. */
  ProductFeature[] covers() default {};

  /**
   * Regular expressions for other files that it covers. The product's Java files belong to
   * features, so only a check of whole modules names them here.
   */
  String[] paths() default {};

  /** What to run instead of the whole class, in order: "#method", "Class" or "Class#method". */
  String[] tests() default {};

  /** System properties, as "key=value". */
  String[] properties() default {};

  /** The properties that are added or replaced at large counts. */
  String[] full() default {};

  /** Variables for the tests and their daemons, as "NAME=value". */
  String[] environment() default {};

  /** Options of {@code sanity-tests/kubernetes/run}, such as "--dns". */
  String kubernetes() default "";

  /** Shell commands that must succeed before the tests. They run in the checkout. */
  String[] before() default {};

  /** A shell command to run instead of tests, for the table in {@link Scripts}. */
  String command() default "";

  /** When a check runs. {@code --all} and {@code --due} select from every tier. */
  enum Tier {
    /** Without arguments, and in CI. */
    DEFAULT,
    CI,
    /** In CI at reduced counts. */
    SHORT,
    /** CI adds it on request, or for a change that it covers. */
    ROTATING,
    /** Too long for CI. */
    NIGHTLY,
    /** On emulated machines. */
    GUEST,
    BENCHMARK
  }

  /** What a check runs on. All but the first three imply {@link #ROOT}. */
  enum Need {
    SOURCES,
    CLASSES,
    /** Daemons without privileges. */
    LOOPBACK,
    /** Namespaces, FUSE and loop devices. */
    ROOT,
    /** The Kubernetes test cluster, with Ashlar's image. */
    KUBERNETES,
    /** This architecture's packages, in {@code ASHLAR_PACKAGES}. Kubernetes gets their image. */
    PACKAGES,
    /** The packages of every architecture, in {@code ASHLAR_PACKAGES}. */
    ALL_PACKAGES
  }

  /** What a check can share with others. */
  enum Sharing {
    NONE,
    /** It has no real timeouts, so it runs beside others at the lowest priority. */
    BACKGROUND,
    /** Its daemons tolerate a second cluster on the machine. */
    MACHINE,
    /** It leaves the Kubernetes cluster and the installation fit for the next check. */
    CLUSTER
  }

  /** The container of repeated annotations. */
  @Target(ElementType.TYPE)
  @interface Several {
    Check[] value();
  }
}
