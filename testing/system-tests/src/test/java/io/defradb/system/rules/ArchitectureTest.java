package io.defradb.system.rules;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import io.defradb.error.DefraException;
import io.defradb.telemetry.NodeLogging;
import io.defradb.testing.LayerRules;
import java.io.File;
import java.io.PrintStream;
import java.security.Security;
import java.time.Instant;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/** Checks the layers of all modules together, and the conventions of the code. */
@Tag("slow")
class ArchitectureTest extends LayerRules {
  @Override
  protected JavaClasses importClasses() {
    return ProductClasses.all();
  }

  @Override
  protected boolean isPartial() {
    return false;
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
}
