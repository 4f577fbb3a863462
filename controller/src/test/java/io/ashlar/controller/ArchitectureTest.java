package io.ashlar.controller;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Who may know whom. */
final class ArchitectureTest {
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.ashlar.controller");

  private static final String[] SERVICES = {
    "..controller.internal.request",
    "..controller.internal.volume",
    "..controller.internal.parameter",
    "..controller.internal.rewind",
    "..controller.internal.branch",
    "..controller.internal.comparison",
    "..controller.internal.restore",
    "..controller.internal.schedule",
    "..controller.internal.standby",
    "..controller.internal.mirror",
    "..controller.internal.repository",
    "..controller.internal.snapshot",
    "..controller.internal.attachment",
    "..controller.internal.status",
    "..controller.internal.node"
  };

  private static final String[] RECONCILERS =
      Stream.of(
              "reconcile",
              "failover",
              "recovery",
              "share",
              "health",
              "backup",
              "placement",
              "internal.observe",
              "internal.health",
              "internal.space")
          .map(name -> "io.ashlar.controller." + name + "..")
          .toArray(String[]::new);

  private static void neverKnows(String from, String... to) {
    noClasses()
        .that()
        .resideInAPackage(from)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(to)
        .check(CLASSES);
  }

  @Test
  void theControllerKnowsNoNodeAndNoDataPath() {
    neverKnows(
        "io.ashlar.controller..",
        "io.ashlar.node..",
        "io.ashlar.protocol..",
        "io.ashlar.store..",
        "io.ashlar.net..",
        "io.ashlar.wire..",
        "io.ashlar.sys..");
  }

  /** The table of ARCHITECTURE.md, from the top. */
  @Test
  void eachLayerUsesOnlyThoseBelowIt() {
    List<String> layers =
        List.of(
            "csi|api|kubernetes|admission|internal.declared",
            "backup|internal.(volume|snapshot|attachment|status|operation|request|node|diagnosis"
                + "|parameter|rewind|branch|restore|schedule|standby|mirror|repository|comparison)",
            "reconcile|failover|recovery|share|health|internal.(observe|expand)",
            "placement|internal.(health|history|location|clone|space|tenancy)",
            "nodes|orchestrator|store|internal.(ports|resource)",
            "state");
    for (int i = 1; i < layers.size(); i++) {
      Predicate<JavaClass> layer = in(layers.get(i));
      Predicate<JavaClass> above = in(String.join("|", layers.subList(0, i)));
      // Released in other packages: an adapter, and the bundle of ports with its record queries.
      Predicate<JavaClass> from = layer.and(in("backup.CsiBackups").negate());
      Predicate<JavaClass> to = above.and(in("reconcile.(Cluster|CloneSources)").negate());
      assertThat(currentUses(from.and(in("nodes").negate()), to)).isEmpty();
      // The node directory stores what nodes report, in the types of internal.health.
      assertThat(currentUses(from.and(in("nodes")), to.and(in("internal.health").negate())))
          .isEmpty();
    }
  }

  private static Predicate<JavaClass> in(String names) {
    Pattern pattern = Pattern.compile("io.ashlar.controller.(" + names + ")([.$].*)?");
    return type -> pattern.matcher(type.getName()).matches();
  }

  @Test
  void onlyTheReleasedEntryPointsOfBackupsHoldTheirContext() {
    Predicate<JavaClass> entryPoints =
        in("backup.(Backup(s|Context|Loops|Wiring)|CsiBackups|Images|Restores|Schedules|Targets)");
    assertThat(
            currentUses(
                in("backup|internal.(restore|schedule|standby|mirror|repository|rewind)")
                    .and(entryPoints.negate()),
                in("backup.Backup(Context|Wiring)|internal.service")))
        .isEmpty();
  }

  /** {@code Restores} calls these, so they would form a cycle with it. */
  @Test
  void theWorkOfRestoresDoesNotKnowItsEntryPoint() {
    noClasses()
        .that(
            describe(
                "do the work of restores",
                in("backup.internal|internal.(restore|schedule|standby|mirror)")
                    .and(in("internal.restore.RestoreOverClaim").negate())))
        .should()
        .dependOnClassesThat(describe("are Restores", in("backup.Restores")))
        .check(CLASSES);
    neverKnows(
        "..internal.standby", "..internal.restore", "..internal.schedule", "..internal.mirror");
    neverKnows("..internal.schedule", "..internal.restore", "..internal.mirror");
  }

  @Test
  void stateIsPure() {
    neverKnows(
        "io.ashlar.controller.state..",
        "io.ashlar.controller.store..",
        "io.ashlar.controller.nodes..",
        "io.ashlar.controller.csi..",
        "io.grpc..",
        "java.util.concurrent..",
        "java.sql..");
  }

  @Test
  void workKnowsNoEdge() {
    neverKnows("io.ashlar.controller.store..", "io.ashlar.controller.nodes..");
    neverKnows("io.ashlar.controller.store", "io.grpc..");
    neverKnows("io.ashlar.controller.store.embedded..", "io.grpc..");
    neverKnows("io.ashlar.controller.store.kubernetes..", "io.grpc.."); // etcd speaks gRPC
    neverKnows("io.ashlar.controller.placement..", "io.ashlar.controller.csi..", "io.grpc..");
    neverKnows("io.ashlar.controller.reconcile..", "io.ashlar.controller.csi..", "io.grpc..");
    neverKnows("io.ashlar.controller.failover..", "io.ashlar.controller.csi..", "io.grpc..");
    neverKnows("io.ashlar.controller.nodes..", "io.ashlar.controller.csi..", "io.ashlar.csi..");
  }

  @Test
  void servicesKnowNoAdapter() {
    neverKnows(
        "io.ashlar.controller.internal..",
        "io.ashlar.controller.csi..",
        "io.ashlar.controller.api..",
        "io.ashlar.csi..",
        "io.grpc..",
        "io.javalin..",
        "io.ashlar.http..",
        "org.eclipse.jetty..");
  }

  @Test
  void servicesAndReconcilersTakeTimeAndThreadsFromThePlatform() {
    noClasses()
        .that(
            JavaClass.Predicates.resideInAnyPackage(SERVICES)
                .or(JavaClass.Predicates.resideInAnyPackage(RECONCILERS)))
        .and() // released constructors default to the system's platform, and an export streams on a
        // thread
        .haveNameNotMatching(".*\\.(Cluster|ReconcileLoop|Images)")
        .should()
        .accessTargetWhere(
            describe(
                "the system's time, randomness or threads",
                access ->
                    access
                        .getTarget()
                        .getFullName()
                        .matches(
                            "java\\.(lang\\.System\\.(nanoTime|currentTimeMillis)|time\\.\\w+\\.now|lang\\.Thread\\.(sleep|of|start|<init>)"
                                + "|util\\.concurrent\\.(Executors|CompletableFuture|locks\\.LockSupport)|.*Random|util\\.UUID).*"
                                + "|.*\\.(Platform\\.SYSTEM|Fanout\\.toAll.*)")))
        .check(CLASSES);
  }

  @Test
  void aServiceGetsOnlyWhatItUses() {
    noClasses()
        .that()
        .resideInAnyPackage(SERVICES)
        .should()
        .dependOnClassesThat()
        .resideInAPackage("..controller.internal.service")
        .check(CLASSES);
    slices()
        .matching(
            "..controller.internal.(request|volume|snapshot|attachment|status|node"
                + "|parameter|rewind|branch|restore|schedule|standby|mirror|repository)")
        .should()
        .beFreeOfCycles()
        .check(CLASSES);
  }

  @Test
  void apiResourcesFormNoCycle() {
    slices().matching("..api.internal.(*)").should().beFreeOfCycles().check(CLASSES);
    neverKnows("..api.internal.http", "..controller.internal..");
  }

  /** {@code CsiBackups} is an adapter, which was released in that package. */
  @Test
  void theApiAndBackupsKnowNoCsi() {
    assertThat(
            currentUses(
                from ->
                    from.getName().matches("io\\.ashlar\\.controller\\.(api|backup)\\..*")
                        && !from.getSimpleName().equals("CsiBackups"),
                to -> to.getName().matches("io\\.ashlar\\.(controller\\.)?csi\\..*")))
        .isEmpty();
  }

  @Test
  void productionCodeUsesNoDeprecatedDelegate() {
    assertThat(
            currentUses(_ -> true, to -> to.getName().startsWith("io.ashlar.") && isDeprecated(to)))
        .isEmpty();
    assertThat(
            currentCode(_ -> true)
                .flatMap(code -> code.getCallsFromSelf().stream())
                .filter(
                    call ->
                        call.getTargetOwner()
                            .getName()
                            .matches("io\\.ashlar\\.controller\\.(api|backup|csi)\\..*"))
                .filter(call -> call.getTarget().isAnnotatedWith(Deprecated.class))
                .map(JavaAccess::getDescription))
        .isEmpty();
  }

  /** Where code that is not deprecated names such a type, in a signature or a body. */
  private static List<String> currentUses(Predicate<JavaClass> from, Predicate<JavaClass> to) {
    return currentCode(from)
        .flatMap(
            code ->
                Stream.concat(
                        code.getAllInvolvedRawTypes().stream(),
                        code.getAccessesFromSelf().stream()
                            .flatMap(
                                access ->
                                    Stream.concat(
                                        Stream.of(access.getTargetOwner()),
                                        access.getTarget()
                                                instanceof AccessTarget.FieldAccessTarget field
                                            ? Stream.of(field.getRawType())
                                            : Stream.empty())))
                    .filter(to)
                    .map(type -> code.getFullName() + " uses " + type.getName()))
        .distinct()
        .toList();
  }

  private static Stream<JavaCodeUnit> currentCode(Predicate<JavaClass> in) {
    return CLASSES.stream()
        .filter(in)
        .filter(type -> !isDeprecated(type))
        .flatMap(type -> type.getCodeUnits().stream())
        .filter(code -> !code.isAnnotatedWith(Deprecated.class));
  }

  private static boolean isDeprecated(JavaClass type) {
    return type.isAnnotatedWith(Deprecated.class)
        || type.getEnclosingClass().filter(ArchitectureTest::isDeprecated).isPresent();
  }

  @Test
  void onlyTheEmbeddedAdapterKnowsSql() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.ashlar.controller.store.embedded..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("java.sql..", "org.sqlite..")
        .check(CLASSES);
  }

  @Test
  void onlyTheKubernetesAdaptersKnowItsClient() {
    noClasses()
        .that()
        .resideOutsideOfPackages(
            "io.ashlar.controller.store.kubernetes..", "io.ashlar.controller.kubernetes..")
        .and()
        .doNotHaveSimpleName("KubernetesBackend")
        .should()
        .dependOnClassesThat(
            JavaClass.Predicates.resideInAPackage("io.fabric8..")
                // These only describe a schema.
                .and(
                    JavaClass.Predicates.resideOutsideOfPackage("io.fabric8.generator.annotation")))
        .check(CLASSES);
  }

  @Test
  void onlyTheEtcdAdapterKnowsItsClient() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.ashlar.controller.store.etcd..")
        .and()
        .doNotHaveSimpleName("EtcdBackend")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.etcd..")
        .check(CLASSES);
  }

  @Test
  void onlyTheMappersKnowGrpcCodes() {
    noClasses()
        .that()
        .haveNameNotMatching(".*\\.(StatusMapper|AgentStatus)(\\$.*)?")
        .should()
        .dependOnClassesThat()
        .haveNameMatching("io\\.grpc\\.Status(\\$Code)?")
        .check(CLASSES);
  }

  @Test
  void reconcileStepsDoNotDependOnTheirCallers() {
    noClasses()
        .that()
        .resideInAPackage("..reconcile.*")
        .should()
        .dependOnClassesThat()
        .haveNameMatching(
            ".*\\.(VolumeReconciler|Sweeper|ReconcileLoop|ReplicaCollector|RecordRecovery)")
        .check(CLASSES);
    neverKnows("..reconcile.[volume|replica|snapshot]", "..reconcile.node");
    slices().matching("..reconcile.(*)").should().beFreeOfCycles().check(CLASSES);
  }
}
