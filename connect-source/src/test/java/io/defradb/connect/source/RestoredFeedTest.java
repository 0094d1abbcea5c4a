package io.defradb.connect.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.connect.source.offset.Revision;
import io.defradb.connect.source.offset.SnapshotParts;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoredFeedTest {

  @ParameterizedTest
  @CsvSource({
    "other, 30, 10, true",
    "other, 30, 11, false",
    "original, 10, 10, false",
    "restored, 5, 5, false"
  })
  void givenASwitchToARestoredHub_thenTheTopicIsOutdatedUnlessTheHubsWereComparedSince(
      String formerFeed, long formerSeq, long seq, boolean isOutdated) {
    var former = new SourceOffset.Streaming(formerFeed, formerSeq, 0, SnapshotParts.NONE);

    SourceOffset next =
        new RestoredFeed("restored", Map.of("original", 10L))
            .afterSwitch(former, former.translated("restored", any -> seq));

    assertThat(next.lineage().revision().equals(Revision.OUTDATED)).isEqualTo(isOutdated);
  }

  @ParameterizedTest
  @CsvSource({
    "restored, 10, 11, false, true",
    "restored, 30, 10, false, false",
    "restored, 30, 10, true, true",
    "original, 11, 10, false, true",
    "original, 10, 11, false, false",
    "original, 10, 11, true, false"
  })
  void givenAnOffsetWithinTheBackup_whenAnEarlierTaskCouldReadLostEntries_thenTheTopicIsOutdated(
      String firstFeed, long firstEnd, long otherSeq, boolean assumesLoss, boolean isOutdated) {
    var behind = new SourcePartition("shop", "Stock", 0, 2);
    Map<SourcePartition, SourceOffset> stored =
        Map.of(
            behind,
            new SourceOffset.Streaming("original", 10, 0, SnapshotParts.NONE),
            new SourcePartition("shop", "Stock", 1, 2),
            new SourceOffset.Streaming("original", otherSeq, 0, SnapshotParts.NONE));
    var feed = new RestoredFeed("restored", Map.of("original", 10L));

    SourceOffset next =
        feed.afterUnstoredOffsets(
                stored,
                feed.translate(stored, Map.of(), false),
                new ResumePlan.Feed(firstFeed, firstEnd, 0),
                assumesLoss)
            .get(behind);

    assertThat(next.lineage().revision().equals(Revision.OUTDATED)).isEqualTo(isOutdated);
  }
}
