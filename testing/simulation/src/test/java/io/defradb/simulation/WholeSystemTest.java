package io.defradb.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.testing.SeedRange;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs the {@link Simulation}. The trace of each failed run is written to {@code target/traces}.
 * These system properties select the runs, in addition to those of {@link SeedRange}:
 *
 * <ul>
 *   <li>{@code system.minutes} runs consecutive seeds for that time;
 *   <li>{@code system.steps} is the number of actions in a run;
 *   <li>{@code system.features} replaces the features of each seed;
 *   <li>{@code system.without} removes some of them;
 *   <li>{@code system.with} skips the seeds that lack one of these features;
 *   <li>{@code system.aged} is the type of which aged devices have evicted documents;
 *   <li>{@code system.shrink=true} removes the features that a failure does not need;
 *   <li>{@code system.patience} is the number of simulated seconds in which a world must settle.
 * </ul>
 */
@Tag("slow")
class WholeSystemTest {
  private static final int DEFAULT_SEEDS = 25;

  /** The number of runs in which every feature takes effect, whatever the seeds are. */
  private static final int MANY_RUNS = 200;

  private static final SeedRange SEEDS = SeedRange.of("system", 1, DEFAULT_SEEDS);
  private static final Path TRACES = Path.of("target", "traces");

  @Test
  @Tag("seeded")
  @Timeout(value = 2, unit = TimeUnit.HOURS) // a search of an hour takes longer than the default
  void givenAnyFeaturesAndFaults_whenAllIsQuiet_thenTheDataConvergeAndTheStatusNeverLied()
      throws IOException {
    var meetings = new Meetings();
    List<String> failures = new ArrayList<>();
    for (int seed :
        (Iterable<Integer>) seeds().filter(it -> features(it).containsAll(required()))::iterator) {
      Simulation.Result result = Simulation.run(seed, features(seed));
      meetings.add(result.effective());
      if (result.failure() != null) {
        failures.add(
            report(Boolean.getBoolean("system.shrink") ? Simulation.shrink(result) : result));
      }
    }
    System.out.println(meetings);
    assertThat(failures).isEmpty();
    if (meetings.runs() >= (SEEDS.first() == 1 ? DEFAULT_SEEDS : MANY_RUNS)
        && System.getProperty("system.features") == null
        && omitted().isEmpty()
        && required().isEmpty()) {
      assertThat(meetings.unseen()).as("features without any effect").isEmpty();
    }
  }

  private static IntStream seeds() {
    String minutes = System.getProperty("system.minutes");
    if (minutes == null) {
      return SEEDS.stream();
    }
    long end = System.nanoTime() + (long) (Double.parseDouble(minutes) * 60e9);
    return IntStream.iterate(SEEDS.first(), seed -> System.nanoTime() - end < 0, seed -> seed + 1);
  }

  private static Set<Catalog> features(long seed) {
    String given = System.getProperty("system.features");
    Set<Catalog> features = given == null ? Catalog.of(seed) : Catalog.parse(given);
    features.removeAll(omitted());
    return Catalog.fitting(features);
  }

  private static Set<Catalog> required() {
    return Catalog.parse(System.getProperty("system.with", ""));
  }

  private static Set<Catalog> omitted() {
    return Catalog.parse(System.getProperty("system.without", ""));
  }

  /** Writes the trace of a failed run, and returns the failure with the way to repeat it. */
  private static String report(Simulation.Result failed) throws IOException {
    Path file = Files.createDirectories(TRACES).resolve(failed.seed() + ".txt");
    String summary =
        "-Dsystem.seed=%d -Dsystem.features=%s%n  %s"
            .formatted(
                failed.seed(), Catalog.format(failed.features()), failed.failure().getMessage());
    try (var out = new PrintWriter(Files.newBufferedWriter(file))) {
      out.println(summary + "\n" + failed.trace());
      failed.failure().printStackTrace(out);
    }
    System.out.println(summary);
    return summary + "\n  The trace is in " + file.toAbsolutePath();
  }

  @Test
  @Tag("long")
  void givenASeed_whenRunAgain_thenTheSameHappens() {
    assertThat(Simulation.run(7, Catalog.of(7)).trace())
        .isEqualTo(Simulation.run(7, Catalog.of(7)).trace());
  }

  @Test
  @Tag("long")
  void givenASeedWithALake_whenRunAgain_thenTheSameHappens() {
    Set<Catalog> features =
        Catalog.parse("source,writes,lake,task_kills,offset_changes,more_partitions,truncations");
    Simulation.Result first = Simulation.run(2, features);

    assertThat(first.failure()).isNull();
    assertThat(Simulation.run(2, features).trace()).isEqualTo(first.trace());
  }

  @Test
  @Tag("long")
  void givenAnOfflineDeletion_whenAnEqualDocumentHasLeftTheFilter_thenItIsStillDelivered() {
    Simulation.Result result =
        Simulation.run(
            5002,
            Catalog.parse(
                "source,writes,new_key,used_documents,filters,moves,deletes,new_fields,evictions,fetches,erasures,sink,kills,partitions,slow_links,repeated_commits,new_labels,lake,task_kills,offset_changes,new_topics,compactions,truncations"));

    assertThat(result.failure()).isNull();
  }

  @Test
  @Tag("long")
  void givenTwoSnapshotsThatEndInOtherPartitions_whenTheLaterIsReadFirst_thenItStillSweeps() {
    Simulation.Result result =
        Simulation.run(
            20270371,
            Catalog.parse(
                "source,forgetting_hubs,writes,keys,new_key,counters,several_hubs,new_fields,sink,kills,repeated_commits,power_cuts,lake,source_filter,hub_switches,more_partitions,truncations,lost_tails"));

    assertThat(result.failure()).isNull();
  }

  @Test
  @Tag("long")
  void givenHubsThatForget_whenAnOldCommitIsRepeatedDuringAReturn_thenNoOlderStateStays() {
    Simulation.Result result =
        Simulation.run(
            7160,
            Catalog.parse(
                "source,forgetting_hubs,writes,keys,counters,filters,stray_writes,deletes,several_hubs,new_fields,kills,partitions,full_disks,repeated_commits,power_cuts"));

    assertThat(result.failure()).isNull();
  }

  @Test
  @Tag("long")
  void givenAnEvictedCommit_whenASummaryHasReplacedIt_thenTheCheckAgreesWithTheStatus() {
    Simulation.Result result =
        Simulation.run(
            9100623,
            Catalog.parse(
                "writes,keys,counters,filters,moves,deletes,protected_fields,joins,narrower_flows,evictions,cuts,fetches,erasures,kills,partitions,slow_links,power_cuts,restores,reinstallations"));

    assertThat(result.failure()).isNull();
  }

  @Test
  @Tag("long")
  void givenARestoredHub_whenALostDocumentReturnsAfterItsKeyWasUsed_thenTheStatusNamesIt() {
    Simulation.Result result =
        Simulation.run(
            9100693,
            Catalog.parse(
                "source,writes,new_key,used_documents,moves,stray_writes,cuts,fetches,partitions,slow_links,power_cuts,restores,lake,compactions,truncations,lost_tails"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void givenADeadHubWithABacklogOfItsDevices_whenItIsRevoked_thenNoLossIsReported() {
    Simulation.Result result =
        Simulation.run(
            10152,
            Catalog.parse(
                "source,writes,used_documents,filters,moves,stray_writes,several_hubs,joins,cuts,erasures,one_accident,partitions,dead_hubs,new_labels,lake,hub_switches,offset_changes,new_topics"));

    assertThat(result.failure()).isNull();
  }

  @Test
  @Tag("long")
  void givenAnAgedDeviceThatHasFetchedAllBack_whenAKeeperIsAbsent_thenNoLossIsReported() {
    Simulation.Result result =
        Simulation.run(
            10280,
            Catalog.parse(
                "writes,keys,new_key,moves,deletes,protected_fields,several_hubs,narrower_flows,evictions,aged_devices,fetches,kills"));

    assertThat(result.failure()).isNull();
  }

  @Test
  @Tag("long")
  void givenMarkersThatHaveJustExpired_whenTheHubChangesSuchADocument_thenTheDeviceGetsIt() {
    Simulation.Result result =
        Simulation.run(
            531175,
            Catalog.parse(
                "source,writes,keys,filters,moves,deletes,joins,narrower_flows,evictions,aged_devices,sink,one_accident,partitions,full_disks,repeated_commits"));

    assertThat(result.failure()).isNull();
  }

  @Test
  @Tag("long")
  void givenADeadHubsBacklog_whenItsDevicesSendTheirsAgain_thenTheLossNamesItsOwnWrite() {
    Simulation.Result result =
        Simulation.run(
            890717,
            Catalog.parse(
                "writes,new_key,filters,moves,protected_fields,several_hubs,narrower_flows,evictions,aged_devices,one_accident,partitions,dead_hubs,new_labels"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void givenARevokedDevice_whenItsBacklogArrivesThroughTheOtherHub_thenTheLossEnds() {
    Simulation.Result result =
        Simulation.run(
            5430339,
            Catalog.parse(
                "source,writes,keys,new_key,counters,stray_writes,deletes,several_hubs,evictions,aged_devices,fetches,sink,one_accident,partitions,slow_links,revocations"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void givenSkippedRecords_whenTheIdleHubRepeatsItsSnapshot_thenTheTableIsSwept() {
    Simulation.Result result =
        Simulation.run(
            551817,
            Catalog.parse(
                "without_fleet,source,forgetting_hubs,writes,counters,deletes,one_accident,slow_links,power_cuts,lake,source_filter,offset_changes,more_partitions,truncations,masks"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void givenARelayedUnsignedUpdate_whenADeletionFollowsIt_thenNoLossStays() {
    Simulation.Result result =
        Simulation.run(
            580125,
            Catalog.parse(
                "without_fleet,source,writes,keys,counters,moves,deletes,evictions,erasures,sink,one_accident,kills,partitions,repeated_commits,lake,more_partitions,new_topics,compactions,lost_tails"));

    assertThat(result.failure()).isNull();
  }

  @Test
  @Tag("long")
  void givenManyReceivedDocuments_whenTheOnlyKeeperOfAnOwnWriteDies_thenItsLossIsReported() {
    Simulation.Result result =
        Simulation.run(
            1091321,
            Catalog.parse(
                "writes,keys,counters,filters,moves,stray_writes,protected_fields,several_hubs,new_fields,narrower_flows,evictions,aged_devices,cuts,kills,repeated_commits,power_cuts,restores,dead_hubs,new_labels"));

    assertThat(result.failure()).isNull();
  }

  @Test
  @Tag("long")
  void givenAPredecessorsValueThatAlsoBeatsAHubs_whenItReturns_thenTheNewWriteIsRepeated() {
    Simulation.Result result =
        Simulation.run(
            1091050,
            Catalog.parse(
                "writes,keys,used_documents,counters,stray_writes,deletes,protected_documents,new_fields,narrower_flows,erasures,partitions,revocations,reinstallations,new_labels"));

    assertThat(result.failure()).isNull();
  }

  @Test
  @Tag("long")
  void givenALostDocumentWithAnOldLastingMarker_thenExpiredMarkersAreNotInDoubt() {
    Simulation.Result result =
        Simulation.run(
            580218,
            Catalog.parse(
                "writes,keys,counters,filters,deletes,several_hubs,narrower_flows,evictions,aged_devices,fetches,sink,kills,slow_links,dead_hubs,new_labels"));

    assertThat(result.failure()).isNull();
  }

  @Test
  @Tag("long")
  void givenAnErasureDuringAnOutage_whenAHubIsRestored_thenExpiredMarkersAreNotInDoubt() {
    Simulation.Result result =
        Simulation.run(
            731426,
            Catalog.parse(
                "writes,used_documents,counters,filters,moves,stray_writes,protected_fields,several_hubs,joins,narrower_flows,evictions,aged_devices,cuts,fetches,erasures,kills,partitions,power_cuts,restores"));

    assertThat(result.failure()).isNull();
  }

  @Test
  @Tag("long")
  void givenAnAgedDevice_whenAHubIsReplaced_thenItsEvictedDocumentsAreNotMissing() {
    Simulation.Result result =
        Simulation.run(
            821293,
            Catalog.parse(
                "source,writes,keys,counters,filters,moves,deletes,several_hubs,new_fields,narrower_flows,evictions,aged_devices,cuts,one_accident,partitions,slow_links,dead_hubs,new_labels"));

    assertThat(result.failure()).isNull();
  }

  @Test
  @Tag("long")
  void givenALostState_whenANeighbourReturnsIt_thenTheDeviceReportsThatItsHubLacksIt() {
    Simulation.Result result =
        Simulation.run(
            840061,
            Catalog.parse(
                "writes,filters,moves,stray_writes,protected_fields,several_hubs,joins,narrower_flows,evictions,aged_devices,fetches,kills,partitions,dead_hubs"));

    assertThat(result.failure()).isNull();
  }

  @Test
  @Tag("long")
  void givenARecentDocumentThatHasReturned_whenItsKeeperDies_thenExpiredMarkersAreNotInDoubt() {
    Simulation.Result result =
        Simulation.run(
            851102,
            Catalog.parse(
                "writes,used_documents,filters,moves,several_hubs,joins,evictions,aged_devices,fetches,erasures,sink,kills,full_disks,power_cuts,restores,dead_hubs,reinstallations,new_labels"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void givenALostWriteOfANewDevice_whenItChangesItsHubAtOnce_thenItStillReportsTheWrite() {
    Simulation.Result result =
        Simulation.run(
            860403,
            Catalog.parse(
                "writes,keys,filters,moves,stray_writes,protected_fields,several_hubs,fetches,power_cuts,revocations,reinstallations"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void givenARestoredHubsOnlyLostWrite_whenADeviceReturnsIt_thenNoLossIsReported() {
    Simulation.Result result =
        Simulation.run(
            900366,
            Catalog.parse(
                "source,writes,filters,stray_writes,several_hubs,joins,evictions,cuts,erasures,sink,one_accident,partitions,slow_links,restores,lake,task_kills,hub_switches,new_topics,compactions,lost_tails"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void givenAWaitingChunk_whenTheHubIsRestored_thenItDoesNotFollowTheNewSnapshot() {
    Simulation.Result result =
        Simulation.run(
            591112,
            Catalog.parse(
                "without_fleet,source,writes,moves,deletes,cuts,sink,kills,partitions,slow_links,full_disks,repeated_commits,restores,lake,source_filter,task_kills,version_switches"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void givenAChangeHiddenByAWithheldWrite_whenAFlowUpIsAdded_thenTheAlarmEnds() {
    Simulation.Result result =
        Simulation.run(
            551601,
            Catalog.parse(
                "source,writes,counters,filters,stray_writes,deletes,narrower_flows,slow_links,full_disks,lake,more_partitions,new_topics,version_switches,lost_tails"));

    assertThat(result.failure()).isNull();
  }

  @Test
  @Tag("long")
  void givenOneLostDocument_whenTheOlderMarkersGo_thenTheirDocumentsAreNotReportedAsLost() {
    Simulation.Result result =
        Simulation.run(
            31328,
            Catalog.parse(
                "writes,new_key,used_documents,filters,deletes,new_fields,evictions,aged_devices,fetches,erasures,sink,one_accident,partitions,repeated_commits,restores,new_labels"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void givenAFilteredSource_whenARestoredHubGetsACreationWithItsMoveOut_thenTheRowIsDeleted() {
    Simulation.Result result =
        Simulation.run(
            870587,
            Catalog.parse(
                "source,writes,keys,used_documents,filters,moves,stray_writes,joins,evictions,erasures,kills,partitions,slow_links,full_disks,restores,revocations,lake,source_filter,task_kills,offset_changes,truncations"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void givenTwoRequestsForAnEvictedDocument_whenOneGivesUp_thenTheOtherNamesTheTrueCause() {
    Simulation.Result result =
        Simulation.run(
            860016,
            Catalog.parse(
                "writes,keys,used_documents,counters,filters,stray_writes,protected_documents,several_hubs,joins,narrower_flows,evictions,fetches,full_disks,repeated_commits,power_cuts,dead_hubs,revocations,reinstallations"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void givenADeviceThatSwitchesHubs_whenItsOlderReportWinsAmongTheHubs_thenTheyAskForANewReport() {
    Simulation.Result result =
        Simulation.run(
            53,
            Catalog.parse(
                "writes,filters,moves,stray_writes,protected_documents,protected_fields,several_hubs,narrower_flows,fetches,sink,kills,partitions,slow_links,full_disks"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void
      givenAbortedRecordsAtTheEndOfAnIdlePartition_whenTheLossIsAccepted_thenItIsNotReportedAgain() {
    Simulation.Result result =
        Simulation.run(
            2901121,
            Catalog.parse(
                "source,writes,used_documents,counters,filters,moves,deletes,protected_fields,several_hubs,new_fields,fetches,erasures,kills,partitions,power_cuts,restores,revocations,lake,task_kills,more_partitions,compactions,truncations"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void givenANodeThatWasCopiedBack_whenTheOffsetsAreDeletedAtOnce_thenItsFeedKeepsTheDerivedId() {
    Simulation.Result result =
        Simulation.run(
            3000426,
            Catalog.parse(
                "source,writes,new_key,counters,moves,stray_writes,protected_fields,joins,cuts,repeated_commits,restores,reinstallations,lake,source_filter,task_kills,offset_changes,new_topics,version_switches,masks"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void givenAPredecessorsWriteThatHadLost_whenTheNewDevicePushesIt_thenNoLossIsReported() {
    Simulation.Result result =
        Simulation.run(
            510409,
            Catalog.parse(
                "source,writes,keys,used_documents,counters,protected_documents,several_hubs,new_fields,narrower_flows,evictions,one_accident,slow_links,reinstallations,new_labels,lake,task_kills,version_switches"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void givenAnOldDeviceWithANewFlow_whenTheHubDeletesBetweenTwoPushes_thenNoLossIsReported() {
    Simulation.Result result =
        Simulation.run(
            721813,
            Catalog.parse(
                "source,writes,counters,moves,stray_writes,deletes,several_hubs,joins,narrower_flows,evictions,aged_devices,fetches,kills,partitions,slow_links,full_disks,power_cuts,revocations"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void givenALostStateWhoseMarkerWasRemoved_whenAnotherDeviceReturnsIt_thenTheReportEnds() {
    Simulation.Result result =
        Simulation.run(
            731088,
            Catalog.parse(
                "writes,keys,counters,filters,narrower_flows,evictions,cuts,fetches,one_accident,partitions,restores"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void givenACommitOfAnUnknownVersion_whenItsDocumentIsErased_thenNoOrderNamesIt() {
    Simulation.Result result =
        Simulation.run(
            750268,
            Catalog.parse(
                "writes,keys,several_hubs,new_fields,evictions,cuts,erasures,one_accident,partitions,reinstallations,new_labels"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void givenAnUpdateOfAnUnknownVersion_whenItsDocumentIsErased_thenNoIndexOfAnotherTypeNamesIt() {
    Simulation.Result result =
        Simulation.run(
            981145,
            Catalog.parse(
                "writes,protected_documents,several_hubs,joins,new_fields,evictions,aged_devices,cuts,erasures,kills,partitions,dead_hubs,reinstallations"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void givenAWithheldWriteThatTheHubHas_whenItsDeviceIsRevoked_thenNoLossIsReported() {
    Simulation.Result result =
        Simulation.run(
            991284,
            Catalog.parse(
                "writes,used_documents,filters,moves,protected_fields,several_hubs,new_fields,narrower_flows,one_accident,partitions,slow_links,revocations"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void givenARevokedHubWithABacklog_whenDevicesReturnItsWrites_thenTheLossEnds() {
    Simulation.Result result =
        Simulation.run(
            1020007,
            Catalog.parse(
                "source,writes,keys,new_key,counters,filters,moves,several_hubs,joins,fetches,erasures,sink,one_accident,partitions,slow_links,dead_hubs,new_labels"));

    assertThat(result.failure()).isNull();
  }

  @Test
  void givenANewHubWithoutTheFilteredType_whenASnapshotContinuesThere_thenTheTaskSurvives() {
    Simulation.Result result =
        Simulation.run(
            10200171,
            Catalog.parse(
                "source,writes,used_documents,filters,several_hubs,new_fields,evictions,cuts,erasures,partitions,slow_links,repeated_commits,restores,dead_hubs,lake,source_filter,task_kills,hub_switches,offset_changes,compactions"));

    assertThat(result.failure()).isNull();
  }
}
