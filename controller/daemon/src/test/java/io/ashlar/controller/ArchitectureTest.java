package io.ashlar.controller;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.ashlar.controller.Layers.Layer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

  private static final Layers LAYERS = Layers.read();

  /** A layer's uses of a higher one, as regular expressions for classes. Do not add any. */
  private static final Map<String, String> UPWARD_USES =
      Map.ofEntries(
          // The bundle of ports with its record queries, which was released in that package.
          entry(".*", "reconcile.(Cluster|CloneSources)"),
          // The node directory stores what nodes report, in these types.
          entry("nodes|internal.disks", "internal.health"));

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

  @Test
  void everyPackageHasALayer() {
    assertThat(CLASSES.stream().filter(type -> LAYERS.of(type).isEmpty()))
        .as("classes whose package needs a layer in sanity-tests/features.txt")
        .isEmpty();
  }

  @Test
  void eachLayerUsesOnlyThoseBelowIt() {
    List<Use> upward = new ArrayList<>();
    for (Layer layer : Layer.values()) {
      upward.addAll(
          currentUses(LAYERS.in(layer), to -> LAYERS.of(to).orElse(layer).compareTo(layer) < 0));
    }
    for (Map.Entry<String, String> known : UPWARD_USES.entrySet()) {
      Predicate<JavaClass> from = in(known.getKey());
      Predicate<JavaClass> to = in(known.getValue());
      assertThat(upward.removeIf(use -> from.test(use.code().getOwner()) && to.test(use.type())))
          .as("%s still occurs", known)
          .isTrue();
    }
    assertThat(upward).isEmpty();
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
        .that(describe("decide", LAYERS.in(Layer.SERVICE, Layer.RECONCILER, Layer.DECISION)))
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
    // Backups were released with the bundle of services, and operations span all services.
    Predicate<JavaClass> services =
        LAYERS.in(Layer.SERVICE).and(in("backup|internal.(service|operation)").negate());
    noClasses()
        .that(describe("are services", services))
        .should()
        .dependOnClassesThat()
        .resideInAPackage("..controller.internal.service")
        .check(CLASSES);
    slices()
        .matching("..controller.internal.(*)")
        .should()
        .beFreeOfCycles()
        .check(CLASSES.that(describe("are services", services)));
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

  private record Use(JavaCodeUnit code, JavaClass type) {
    @Override
    public String toString() {
      return code.getFullName() + " uses " + type.getName();
    }
  }

  /** Where code that is not deprecated names such a type, in a signature or a body. */
  private static List<Use> currentUses(Predicate<JavaClass> from, Predicate<JavaClass> to) {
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
                    .map(type -> new Use(code, type)))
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
