package io.defradb.connect.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.defradb.connect.source.offset.DerivedFeeds;
import io.defradb.connect.source.offset.SnapshotParts;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.settings.SourceSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.errors.ConnectException;
import org.junit.jupiter.api.Test;

class ResumePlanTest {
  private static final SourcePartition OLD = new SourcePartition("p", "Old", 0, 1);
  private static final SourcePartition NEW = new SourcePartition("p", "New", 0, 1);
  private static final SourceOffset AT_SEVEN = streaming("feed", 7);

  private static SourceOffset.Streaming streaming(String feed, long seq) {
    return new SourceOffset.Streaming(feed, seq, 0, SnapshotParts.NONE);
  }

  /** Returns the offset of a snapshot at its first document. */
  private static SourceOffset.Snapshotting snapshot(long deletedAfter) {
    return SourceOffset.Snapshotting.begin("feed", deletedAfter).withCompleteAfter(0);
  }

  private static SourceOffset.Snapshotting first() {
    return snapshot(Long.MAX_VALUE);
  }

  /** Returns the plan for a feed at position 9. */
  private static ResumePlan plan(Map<SourcePartition, SourceOffset> stored, String... settings) {
    return plan(new ResumePlan.Feed("feed", 9, 1), false, stored, settings);
  }

  private static ResumePlan plan(
      ResumePlan.Feed feed,
      boolean isReadAgain,
      Map<SourcePartition, SourceOffset> stored,
      String... settings) {
    Map<String, String> given = new HashMap<>(Map.of("topic.prefix", "p"));
    for (int i = 0; i < settings.length; i += 2) {
      given.put(settings[i], settings[i + 1]);
    }
    return new ResumePlan(
        SourceSettings.of(given),
        List.of(OLD, NEW),
        stored,
        feed,
        isReadAgain,
        stored.values().stream()
            .map(offset -> offset.lineage().derivedFeeds())
            .reduce(DerivedFeeds.NONE, DerivedFeeds::merge),
        Set.of());
  }

  private static SourceOffset.Snapshotting derived(SourceOffset.Snapshotting offset) {
    return offset.with(offset.lineage().with(DerivedFeeds.parse("feed-1")));
  }

  /** The other partition has noticed the older copy, whose feed has since grown beyond 7. */
  @Test
  void
      givenAnOffsetFromBeforeADerivedFeed_whenPlanned_thenOnlyItsPartitionIsReadAgainUnderThatId() {
    SourceOffset.Streaming before = streaming("feed", 7).withCompleteAfter(0);
    SourceOffset.Streaming since = before.with(before.lineage().with(DerivedFeeds.parse("feed-1")));
    Map<SourcePartition, SourceOffset> stored = Map.of(OLD, before, NEW, since);

    ResumePlan plan = plan(stored, "snapshot.mode", "when_needed");

    assertThat(plan.unread()).containsExactly(Map.entry(OLD, derived(snapshot(0))));
    assertThat(plan.streamed()).containsExactly(Map.entry(NEW, since));
    assertThatExceptionOfType(ConnectException.class)
        .isThrownBy(() -> plan(stored))
        .withMessageContaining("older copy");
  }

  @Test
  void givenAnOffset_whenPlanned_thenItsPartitionContinuesAndTheOtherIsReadFirst() {
    ResumePlan plan = plan(Map.of(OLD, AT_SEVEN));
    assertThat(plan.streamed())
        .containsExactly(Map.entry(OLD, streaming("feed", 7).withCompleteAfter(7)));
    assertThat(plan.unread()).containsExactly(Map.entry(NEW, first()));
  }

  @Test
  void givenASnapshotThatWasLeft_whenPlanned_thenItContinuesThere() {
    var left =
        new SourceOffset.Snapshotting("feed", SnapshotParts.startedAt(5), "bae-1", Long.MAX_VALUE);
    assertThat(plan(Map.of(OLD, left)).unread()).containsEntry(OLD, left.withCompleteAfter(5));
    assertThat(plan(Map.of(OLD, left), "snapshot.mode", "always").unread())
        .containsEntry(OLD, snapshot(5));
  }

  /** Consumers that have received a document must also receive its delete. */
  @Test
  void givenAPartitionThatWasRead_whenItIsReadAgain_thenItReportsWhatWasDeletedSince() {
    Map<SourcePartition, SourceOffset> stored = Map.of(OLD, AT_SEVEN);
    assertThat(plan(stored, "snapshot.mode", "always").unread())
        .containsExactly(Map.entry(OLD, snapshot(7)), Map.entry(NEW, first()));
    assertThat(plan(Map.of(OLD, streaming("another", 7)), "snapshot.mode", "always").unread())
        .containsEntry(OLD, snapshot(0));
    var feed = new ResumePlan.Feed("feed", 9, 9);
    assertThat(plan(feed, false, stored, "snapshot.mode", "when_needed").unread())
        .containsEntry(OLD, snapshot(7));
    assertThat(plan(feed, true, Map.of(), "snapshot.mode", "when_needed").unread())
        .containsEntry(OLD, snapshot(0));
  }

  /** Otherwise they would be used again when {@code defradb.shards} has its former value. */
  @Test
  void givenAPartitionThatHasTakenOverOthers_whenItIsReadAgain_thenItStillNamesThem() {
    SourceOffset foreign = streaming("another", 7).superseding("0/2@1f");
    for (SourceOffset offset : List.of(AT_SEVEN.superseding("0/2@1f"), foreign)) {
      Map<SourcePartition, SourceOffset> stored = Map.of(OLD, offset);
      assertThat(plan(stored, "snapshot.mode", "always").unread().get(OLD).supersedes())
          .isEqualTo("0/2@1f");
      String[] commits = {"snapshot.mode", "always", "output.format", "commit"};
      assertThat(plan(stored, commits).streamed().get(OLD).supersedes()).isEqualTo("0/2@1f");
    }
  }

  @Test
  void givenImagesThatAreGone_whenNoneOfThemIsWanted_thenThePartitionContinues() {
    Map<SourcePartition, SourceOffset> stored = Map.of(OLD, AT_SEVEN);
    var upToSeven = new ResumePlan.Feed("feed", 9, 8);
    assertThat(plan(upToSeven, false, stored, "snapshot.mode", "when_needed").streamed())
        .containsOnlyKeys(OLD);
    var all = new ResumePlan.Feed("feed", 9, 10);
    String[] commits = {"snapshot.mode", "when_needed", "output.format", "commit"};
    assertThat(plan(all, false, stored, commits).streamed())
        .containsEntry(OLD, streaming("feed", 7).withCompleteAfter(SourceOffset.INCOMPLETE));
  }

  @Test
  void givenAnotherFeed_whenPlanned_thenOnlyAModeThatRepeatsSnapshotsTakesOne() {
    Map<SourcePartition, SourceOffset> foreign = Map.of(OLD, streaming("another", 7));
    assertThat(plan(foreign, "snapshot.mode", "when_needed").unread()).containsOnlyKeys(OLD, NEW);
    assertThatExceptionOfType(ConnectException.class)
        .isThrownBy(() -> plan(foreign))
        .withMessageContaining("of feed another");
  }

  /** Its next positions would count as already read, also for source partitions with lower ones. */
  @Test
  void givenANodeThatWasRestored_whenPlanned_thenNoPartitionContinues() {
    for (SourceOffset beyond :
        List.of(
            streaming("feed", 10),
            new SourceOffset.Snapshotting(
                "feed", SnapshotParts.startedAt(10), "bae-1", Long.MAX_VALUE))) {
      Map<SourcePartition, SourceOffset> stored = Map.of(OLD, AT_SEVEN, NEW, beyond);
      assertThat(plan(stored, "snapshot.mode", "when_needed").unread())
          .containsExactly(
              Map.entry(OLD, derived(snapshot(0))), Map.entry(NEW, derived(snapshot(0))));
      assertThatExceptionOfType(ConnectException.class)
          .isThrownBy(() -> plan(stored))
          .withMessageContaining("ends at seq 9, but has been read up to 10");
    }
  }

  @Test
  void givenNoData_whenPlanned_thenANewPartitionBeginsWhereTheOthersAre() {
    assertThat(plan(Map.of(OLD, AT_SEVEN), "snapshot.mode", "no_data").streamed())
        .containsEntry(NEW, streaming("feed", 7).withCompleteAfter(7));
    assertThat(plan(Map.of(), "snapshot.mode", "no_data").streamed())
        .containsEntry(NEW, streaming("feed", 9).withCompleteAfter(9));
  }

  /** A later document can have the key of a deleted one, and no snapshot sends it again. */
  @Test
  void givenFieldsAsTheKey_whenTheOffsetsAreResetWithoutData_thenNoDeleteIsSentAgain() {
    var plan =
        new ResumePlan(
            SourceSettings.of(
                Map.of(
                    "topic.prefix",
                    "p",
                    "snapshot.mode",
                    "no_data",
                    "message.key.columns",
                    "Old:n")),
            List.of(OLD, NEW),
            Map.of(),
            new ResumePlan.Feed("feed", 9, 1),
            false,
            DerivedFeeds.NONE,
            Set.of(OLD, NEW));

    assertThat(plan.replays()).isEqualTo(Map.of(OLD, false, NEW, true));
  }

  @Test
  void givenANumberToBeginAt_whenTheFeedHasNotComeThere_thenItIsRefused() {
    assertThat(plan(Map.of(), "snapshot.mode", "since", "snapshot.since.seq", "9").streamed())
        .containsEntry(NEW, streaming("feed", 9).withCompleteAfter(9));
    assertThatExceptionOfType(ConnectException.class)
        .isThrownBy(() -> plan(Map.of(), "snapshot.mode", "since", "snapshot.since.seq", "10"))
        .withMessageContaining("ends at seq 9");
  }

  @Test
  void givenCommits_whenNothingWasRead_thenTheFeedIsReadFromItsBeginning() {
    assertThat(plan(Map.of(), "output.format", "commit").streamed())
        .containsEntry(NEW, streaming("feed", 0).withCompleteAfter(SourceOffset.INCOMPLETE));
  }

  @Test
  void givenPositionZeroInAFeedWithEvictedEntries_whenPlanned_thenTheyDoNotCountAsSent() {
    Map<SourcePartition, SourceOffset> stored =
        Map.of(OLD, streaming("feed", 0).withCompleteAfter(0));
    assertThat(
            plan(
                    new ResumePlan.Feed(
                        "feed", 9, 6, true, 0, new RestoredFeed("feed", Map.of()), Map.of()),
                    false,
                    stored)
                .streamed()
                .get(OLD)
                .completeAfter())
        .isEqualTo(5);
  }
}
