package io.defradb.system.rules;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;

import com.tngtech.archunit.core.domain.JavaClasses;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replication and fleets leave backoffs and the state of their tasks to the scheduler. */
@Tag("slow")
class SchedulingRulesTest {
  private static JavaClasses classes;

  @BeforeAll
  static void load() {
    classes = ProductClasses.in("io.defradb.replication", "io.defradb.fleet");
  }

  /** The exempt classes compute with an amount of work or bytes, not with a number of failures. */
  @Test
  void givenReplicationAndFleet_whenADelayGrows_thenABackoffComputesIt() {
    noClasses()
        .that()
        .haveNameNotMatching(
            ".*\\.(LogWaits|Subscribers|UsedDocuments|BatchDelivery.*|PacingReader|Budget)")
        .should()
        .callMethod(Duration.class, "multipliedBy", long.class)
        .orShould()
        .callMethod(Math.class, "pow", double.class, double.class)
        .because("a growing delay needs the jitter of io.defradb.retry.Backoff")
        .check(classes);
  }

  @Test
  void givenReplicationAndFleet_whenAJobRuns_thenATaskHoldsThatState() {
    noFields()
        .that()
        .areDeclaredInClassesThat()
        .doNotHaveSimpleName(
            "TurnExecutor") // a queue for requests, which rejects them when it is full
        .should()
        .haveNameMatching("is(Step|Update)?(Running|Scheduled|Queued|Retrying|Repeated)")
        .because("io.defradb.schedule.Task runs a job once at a time, and again on request")
        .check(classes);
  }
}
