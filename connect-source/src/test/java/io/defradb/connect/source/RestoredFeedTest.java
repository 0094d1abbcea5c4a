package io.defradb.connect.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.connect.source.offset.Revision;
import io.defradb.connect.source.offset.SnapshotParts;
import io.defradb.connect.source.offset.SourceOffset;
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
}
