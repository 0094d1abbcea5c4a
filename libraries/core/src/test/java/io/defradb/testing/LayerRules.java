package io.defradb.testing;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.PackageMatcher;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * The rules for dependencies between packages. Each module extends this class, so that a wrong
 * import fails in the module that has it.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class LayerRules {
  /** The top packages, from the highest layer down. A package depends only on those after it. */
  private static final List<String> LAYERS =
      List.of(
          "cli",
          "node",
          "http",
          "backup",
          "sourcehub",
          "mqtt",
          "fleet",
          "replication",
          "schedule",
          "embedded",
          "ddl",
          "graphql",
          "v019",
          "query",
          "engine",
          "db",
          "event",
          "request",
          "lens",
          "acp",
          "embedding",
          "objects",
          "dag",
          "schema",
          "crdt",
          "libp2p",
          "telemetry",
          "json",
          "keyring",
          "document",
          "identity",
          "storage",
          "proxy",
          "retry",
          "logging",
          "cache",
          "heap",
          "ipld",
          "crypto",
          "multiformats",
          "text",
          "error",
          "file",
          "api");

  protected JavaClasses classes;
  private Map<String, List<Dependency>> dependenciesByTargetPackage;

  @BeforeAll
  void load() {
    classes = importClasses();
    assertThat(classes).isNotEmpty();
    dependenciesByTargetPackage =
        classes.stream()
            .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
            .collect(Collectors.groupingBy(it -> it.getTargetClass().getPackageName()));
  }

  /** Reads the main classes of this module. The rules need only the names of other classes. */
  protected JavaClasses importClasses() {
    return ArchConfiguration.withThreadLocalScope(configuration -> {
      configuration.setResolveMissingDependenciesFromClassPath(false);
      return new ClassFileImporter().importPath("target/classes");
    });
  }

  /** Returns whether the classes are only a part of the product, so that a rule may match none. */
  protected boolean isPartial() {
    return true;
  }

  @Test
  void aPackageDependsOnLowerLayersOnly() {
    List<String> faults = new ArrayList<>();
    for (JavaClass type : classes) {
      int own = layerIndex(type);
      for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
        int used = layerIndex(dependency.getTargetClass());
        if (used >= 0 && used < own) {
          faults.add(dependency.getDescription());
        }
      }
    }
    assertThat(faults).isEmpty();
  }

  /** Other packages of the core are about documents, which a libp2p stack must not know. */
  @Test
  void thePeerStackUsesOnlyErrorsLoggingMultiformatsAndCryptographyOfTheCore() {
    noClasses()
        .that()
        .resideInAPackage("io.defradb.libp2p..")
        .should()
        .dependOnClassesThat(
            JavaClass.Predicates.resideInAPackage("io.defradb..")
                .and(
                    JavaClass.Predicates.resideOutsideOfPackages(
                        "io.defradb.libp2p..",
                        "io.defradb.api..",
                        "io.defradb.error..",
                        "io.defradb.logging..",
                        "io.defradb.proxy..",
                        "io.defradb.retry..",
                        "io.defradb.multiformats..",
                        "io.defradb.crypto..")))
        .allowEmptyShould(isPartial())
        .check(classes);
  }

  /** The engine, the GraphQL parser and the peer protocols get a dialect through interfaces. */
  @Test
  void onlyEntryPointsAndWiringKnowTheDialectOfTheGoNode() {
    onlyIn(
        "io.defradb.v019..",
        "io.defradb.v019..",
        "io.defradb.cli..",
        "io.defradb.node",
        "io.defradb.http",
        "io.defradb.http.endpoint..",
        "io.defradb.embedded",
        "io.defradb.ddl..",
        "io.defradb.graphql.execution",
        "io.defradb.graphql.view",
        "io.defradb.fleet.rollout",
        "io.defradb.replication.service");
  }

  @Test
  void onlyTheCompositionRootsChooseTheDialectThatRunsRequests() {
    onlyIn("io.defradb.v019", "io.defradb.v019", "io.defradb.node", "io.defradb.embedded");
    onlyIn("io.defradb.v019.explain..", "io.defradb.v019..");
  }

  @Test
  void theHttpServerAndItsEndpointsDoNotKnowEachOther() {
    onlyIn("io.defradb.http.endpoint..", "io.defradb.http.endpoint..", "io.defradb.node");
    noClasses()
        .that()
        .resideInAnyPackage("io.defradb.http", "io.defradb.http.endpoint..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.netty..",
            "io.defradb.http.connection",
            "io.defradb.http.dispatch",
            "io.defradb.http.request",
            "io.defradb.http.scheduling")
        .allowEmptyShould(isPartial())
        .check(classes);
  }

  @Test
  void packagesHaveNoCycles() {
    SlicesRuleDefinition.slices()
        .matching("io.defradb.(**)")
        .should()
        .beFreeOfCycles()
        .allowEmptyShould(isPartial())
        .check(classes);
  }

  /** {@code db} is exempt, because {@code db.retention} groups packages of several levels. */
  @Test
  void thePackagesInsideALayerHaveNoCycles() {
    for (String layer :
        List.of("query", "http", "graphql", "schema", "libp2p", "replication", "fleet")) {
      SlicesRuleDefinition.slices()
          .matching("io.defradb." + layer + ".(*)..")
          .should()
          .beFreeOfCycles()
          .allowEmptyShould(isPartial())
          .check(classes);
    }
  }

  @Test
  void aLibraryStaysInThePackageThatWrapsIt() {
    onlyIn("org.rocksdb..", "io.defradb.storage.rocksdb..");
    onlyIn(
        "io.netty..",
        "io.defradb.http..",
        "io.defradb.libp2p.protocol.mdns",
        "io.defradb.libp2p.quic..",
        "io.defradb.libp2p.transport.tcp..",
        "io.defradb.libp2p.transport.udp..",
        "io.defradb.libp2p.transport.websocket..",
        "io.defradb.mqtt.wire",
        "io.defradb.replication.protocol.rpc..");
    onlyIn("org.springframework..", "io.defradb.spring..");
    onlyIn("de.siegmar..", "io.defradb.cli.rows");
    onlyIn("org.apache.commons.compress..", "io.defradb.backup");
    onlyIn("run.endive..", "io.defradb.lens..");
    onlyIn("java.lang.foreign..", "io.defradb.node", "io.defradb.keyring");
    onlyIn("org.freedesktop..", "io.defradb.keyring");
    onlyIn("com.nimbusds..", "io.defradb.http.login");
    onlyIn("org.shredzone..", "io.defradb.http.acme");
    onlyIn("com.github.davidmoten..", "io.defradb.backup.s3");
    onlyIn("io.grpc..", "io.defradb.sourcehub.chain");
    onlyIn("com.google.protobuf..", "io.defradb.sourcehub..");
    onlyIn("io.defradb.sourcehub..", "io.defradb.sourcehub..", "io.defradb.node");
    onlyIn("io.defradb.mqtt..", "io.defradb.mqtt..", "io.defradb.node");
    onlyIn("graphql..", "io.defradb.graphql..");
    onlyIn("picocli..", "io.defradb.quickstart..", "io.defradb.streams..");
    onlyIn(
        "org.apache.kafka..",
        "io.defradb.connect..",
        "io.defradb.streams..",
        "io.defradb.quickstart..");
    onlyIn("net.jpountz..", "io.defradb.db..");
  }

  @Test
  void localRecordsAreReadAndWrittenThroughTheirTables() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.defradb.db.local")
        .should()
        .callMethodWhere(
            DescribedPredicate.describe(
                "a method with a stored key",
                call ->
                    call.getTargetOwner().getName().equals("io.defradb.db.local.LocalState")
                        && !call.getName().equals("mask")))
        .allowEmptyShould(isPartial())
        .check(classes);
  }

  /** Other packages ask the class Forgotten. */
  @Test
  void onlyRetentionReadsItsCounters() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.defradb.db.retention..")
        .should()
        .dependOnClassesThat()
        .haveFullyQualifiedName("io.defradb.db.retention.policy.RetentionRecords$Figure")
        .allowEmptyShould(isPartial())
        .check(classes);
  }

  @Test
  void httpAndGraphqlDoNotUseTheStore() {
    noClasses()
        .that()
        .resideInAnyPackage("io.defradb.http..", "io.defradb.graphql..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.defradb.storage..")
        .allowEmptyShould(isPartial())
        .check(classes);
  }

  @Test
  void connectorsAndExamplesDoNotDependOnTheNode() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "io.defradb.connect..", "io.defradb.streams..", "io.defradb.quickstart..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.defradb.node..",
            "io.defradb.http..",
            "io.defradb.db..",
            "io.defradb.storage..",
            "io.defradb.query..")
        .allowEmptyShould(isPartial())
        .check(classes);
  }

  protected final void onlyIn(String library, String... packages) {
    var allowed = JavaClass.Predicates.resideInAnyPackage(packages);
    PackageMatcher used = PackageMatcher.of(library);
    assertThat(
            dependenciesByTargetPackage.entrySet().stream()
                .filter(entry -> used.matches(entry.getKey()))
                .flatMap(entry -> entry.getValue().stream())
                .filter(dependency -> !allowed.test(dependency.getOriginClass()))
                .map(Dependency::getDescription))
        .as("uses of %s outside %s", library, List.of(packages))
        .isEmpty();
  }

  /** Returns the position of a class's layer in {@link #LAYERS}; -1 if it is in none. */
  private static int layerIndex(JavaClass type) {
    String[] names = type.getPackageName().split("\\.");
    return type.getPackageName().startsWith("io.defradb.") ? LAYERS.indexOf(names[2]) : -1;
  }
}
