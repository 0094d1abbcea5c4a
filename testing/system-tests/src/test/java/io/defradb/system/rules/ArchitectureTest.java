package io.defradb.system.rules;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import io.defradb.error.DefraException;
import io.defradb.telemetry.NodeLogging;
import java.io.File;
import java.io.PrintStream;
import java.security.Security;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

class ArchitectureTest {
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
          "logging",
          "cache",
          "heap",
          "ipld",
          "crypto",
          "multiformats",
          "text",
          "error",
          "file");

  private static JavaClasses classes;

  @BeforeAll
  static void load() {
    classes = ProductClasses.all();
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
                        "io.defradb.error..",
                        "io.defradb.logging..",
                        "io.defradb.proxy..",
                        "io.defradb.multiformats..",
                        "io.defradb.crypto..")))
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
        .check(classes);
  }

  @Test
  void packagesHaveNoCycles() {
    SlicesRuleDefinition.slices()
        .matching("io.defradb.(**)")
        .should()
        .beFreeOfCycles()
        .check(classes);
  }

  @Test
  void thePackagesInsideALayerHaveNoCycles() {
    for (String layer :
        List.of("query", "db", "http", "graphql", "schema", "libp2p", "replication", "fleet")) {
      SlicesRuleDefinition.slices()
          .matching("io.defradb." + layer + ".(*)..")
          .should()
          .beFreeOfCycles()
          .allowEmptyShould(true)
          .check(classes);
    }
  }

  @Test
  void pureCodeUsesNoFileSocketOrThread() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "io.defradb.multiformats..",
            "io.defradb.ipld..",
            "io.defradb.document..",
            "io.defradb.schema..",
            "io.defradb.crdt..",
            "io.defradb.dag..",
            "io.defradb.request..",
            "io.defradb.query.plan..",
            "io.defradb.query.rule..",
            "io.defradb.query.filter..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "java.net..", "java.nio.file..", "java.nio.channels..", "io.netty..", "org.rocksdb..")
        .orShould()
        .dependOnClassesThat()
        .belongToAnyOf(Thread.class, File.class)
        .check(classes);
  }

  @Test
  void aLibraryStaysInThePackageThatWrapsIt() {
    onlyIn("org.rocksdb..", "io.defradb.storage.rocksdb..");
    onlyIn(
        "io.netty..",
        "io.defradb.http..",
        "io.defradb.libp2p.quic..",
        "io.defradb.libp2p.transport.tcp..",
        "io.defradb.libp2p.transport.udp..",
        "io.defradb.libp2p.transport.websocket..",
        "io.defradb.mqtt.wire",
        "io.defradb.replication.protocol.rpc..");
    onlyIn("org.springframework..", "io.defradb.spring..");
    onlyIn("de.siegmar..", "io.defradb.cli.rows");
    onlyIn("com.dylibso..", "io.defradb.lens..");
    onlyIn("com.sun.jna..", "io.defradb.node..", "io.defradb.keyring");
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
  void clientCommandsDoNotUseJacksonsMapper() {
    noClasses()
        .that()
        .resideInAnyPackage("io.defradb.cli.client..", "io.defradb.cli.config..")
        .should()
        .dependOnClassesThat()
        .haveSimpleNameEndingWith("Mapper")
        .because("loading it takes twice as long as a command")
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
        .check(classes);
  }

  @Test
  void everyExceptionExtendsDefraException() {
    classes()
        .that()
        .areAssignableTo(Throwable.class)
        .should()
        .beAssignableTo(DefraException.class)
        .check(classes);
  }

  @Test
  void keyValuePairsAreLoggedOnlyByLoggersThatKeepThem() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(LoggingEventBuilder.class)
        .andShould()
        .dependOnClassesThat()
        .belongToAnyOf(LoggerFactory.class)
        .because("many log formats omit the pairs; use Loggers.get")
        .check(classes);
  }

  @Test
  void librariesDoNotConfigureTheirProcess() {
    onlyIn("ch.qos.logback..", "io.defradb.telemetry..");
    noClasses()
        .that()
        .resideOutsideOfPackages(
            "io.defradb.cli..", "io.defradb.quickstart..", "io.defradb.streams..")
        .and()
        .doNotBelongToAnyOf(NodeLogging.class)
        .should()
        .callMethod(System.class, "setProperty", String.class, String.class)
        .orShould()
        .callMethod(Runtime.class, "addShutdownHook", Thread.class)
        .orShould()
        .accessClassesThat()
        .belongToAnyOf(Security.class, NodeLogging.class)
        .check(classes);
  }

  @Test
  void onlyCommandLinesPrint() {
    noClasses()
        .that()
        .resideOutsideOfPackages(
            "io.defradb.cli..", "io.defradb.quickstart..", "io.defradb.streams.run..")
        .should()
        .dependOnClassesThat()
        .areAssignableTo(PrintStream.class)
        .check(classes);
  }

  @Test
  void clocksRandomNumbersAndThreadsComeFromTheCompositionRoot() {
    noClasses()
        .that()
        .resideInAPackage("io.defradb..")
        .and()
        .resideOutsideOfPackages(
            "io.defradb.node..",
            "io.defradb.engine..",
            "io.defradb.cli..",
            "io.defradb.connect..",
            "io.defradb.objects.collection", // runs the listeners of applications
            "io.defradb.libp2p", // starts the peer stack for programs that use it alone
            "io.defradb.quickstart..",
            "io.defradb.streams..")
        .should()
        .callMethod(Instant.class, "now")
        .orShould()
        .callConstructor(Random.class)
        .orShould()
        .callConstructor(Thread.class, Runnable.class)
        .orShould()
        .callConstructor(Thread.class, Runnable.class, String.class)
        .check(classes);
  }

  @Test
  void noPackageIsNamedUtilOrTheLike() {
    var found = new TreeSet<String>();
    for (JavaClass type : classes) {
      String name = type.getPackageName();
      if (name.matches(".*\\.(util|utils|common|helper|helpers|misc|impl|manager)(\\..*)?")) {
        found.add(name);
      }
    }
    assertThat(found).isEmpty();
  }

  @Test
  void everyPackageIsNullMarkedAndExplained() {
    var unmarked = new TreeSet<String>();
    for (JavaClass type : classes) {
      boolean isMarked =
          type.getPackage().tryGetPackageInfo().isPresent()
              && type.getPackage().isAnnotatedWith("org.jspecify.annotations.NullMarked");
      if (!isMarked) {
        unmarked.add(type.getPackageName());
      }
    }
    assertThat(unmarked).isEmpty();
  }

  private static void onlyIn(String library, String... packages) {
    noClasses()
        .that()
        .resideInAPackage("io.defradb..")
        .and()
        .resideOutsideOfPackages(packages)
        .should()
        .dependOnClassesThat()
        .resideInAPackage(library)
        .allowEmptyShould(true)
        .check(classes);
  }

  /** Returns the position of a class's layer in {@link #LAYERS}; -1 if it is in none. */
  private static int layerIndex(JavaClass type) {
    String[] names = type.getPackageName().split("\\.");
    return type.getPackageName().startsWith("io.defradb.") ? LAYERS.indexOf(names[2]) : -1;
  }
}
