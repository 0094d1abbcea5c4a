package io.defradb.connect.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Continues a topic with the feed of a node that never had the table's documents. */
@Tag("slow")
class NewFeedTest extends LakeFixture {
  private static final String KEEP = "iceberg.tables.keep-former-feeds";
  private static final String REPLACING = "iceberg.tables.replacing-feeds";

  @Test
  void givenRowsOfAFormerFeed_whenANewOneBegins_thenTheTaskStopsUntilTheyMayStay()
      throws Exception {
    topic.put("a", "Ann", 1);
    topic.put("b", "Bob", 1);
    lake.write(topic);
    beginFeed("second");
    topic.put("b", "Bobby", 1);
    topic.put("c", "Cid", 1);

    assertThatThrownBy(() -> lake.write(topic))
        .hasMessageContainingAll("lake.User", "first", "add second", KEEP, REPLACING);
    assertThat(lake.users()).containsExactly("a Ann 1", "b Bob 1");

    lake.settings.put(KEEP, "true");
    lake.write(topic);
    assertThat(lake.users()).containsExactly("a Ann 1", "b Bobby 1", "c Cid 1");
  }

  @Test
  void givenANewFeedWithoutDocuments_whenItsSnapshotEnds_thenTheTaskAsks() throws Exception {
    topic.put("a", "Ann", 1);
    lake.write(topic);
    beginFeed("second");
    topic.endSnapshot("shard=0/1 continues= complete=true");

    assertThatThrownBy(() -> lake.write(topic)).hasMessageContaining("add second");
    assertThat(lake.users()).containsExactly("a Ann 1");

    lake.settings.put(REPLACING, "second");
    lake.write(topic);
    assertThat(lake.users()).isEmpty();
  }

  @Test
  void givenANewFeedBeforeARejectedRecord_thenTheTaskAsksAboutTheFeedFirst() throws Exception {
    topic.fixedPartition = 0;
    topic.put("a", "Ann", 1);
    lake.write(topic);
    beginFeed("second");
    topic.put("b", "Bob", 1);
    topic.send("c", "not an event");

    assertThatThrownBy(() -> lake.write(topic)).hasMessageContaining("add second");

    lake.settings.put(KEEP, "true");
    assertThatThrownBy(() -> lake.write(topic)).hasMessageContaining("is rejected");
    assertThat(lake.users()).containsExactly("a Ann 1", "b Bob 1");
  }

  @Test
  void givenAReplacingFeed_whenAThirdOneBegins_thenTheTaskStopsAgain() throws Exception {
    lake.settings.put(REPLACING, "second");
    topic.put("a", "Ann", 1);
    lake.write(topic);
    beginFeed("second");
    topic.put("b", "Bob", 1);
    lake.write(topic);
    beginFeed("third");
    topic.put("c", "Cid", 1);

    assertThatThrownBy(() -> lake.write(topic)).hasMessageContaining("add third");
    assertThat(lake.users()).containsExactly("b Bob 1");
  }

  @Test
  void givenATopicWithTwoFeeds_whenTheNewerIsReadFirst_thenTheOlderIsNotDropped() throws Exception {
    topic.put("a", "Ann", 1);
    beginFeed("second");
    topic.put("b", "Bob", 1);
    lake.start().open(topic, 0).drain();

    assertThatThrownBy(() -> lake.write(topic)).hasMessageContaining(KEEP);
    lake.settings.put(KEEP, "true");
    lake.write(topic);
    assertThat(lake.users()).containsExactly("a Ann 1", "b Bob 1");
  }

  @Test
  void givenKeptRows_whenTheFormerFeedReturns_thenItsChangesCount() throws Exception {
    lake.settings.put(KEEP, "true");
    topic.put("a", "Ann", 1);
    lake.write(topic);
    topic.feed = "second";
    topic.put("b", "Bob", 1);
    lake.write(topic);
    topic.feed = "first";
    topic.put("a", "Anna", 1);
    lake.write(topic);

    assertThat(lake.users()).containsExactly("a Anna 1", "b Bob 1");
  }

  @Test
  void givenAReplacedFeed_whenItReturns_thenTheTaskStopsUntilItReplacesTheOther() throws Exception {
    lake.settings.put(REPLACING, "second");
    topic.put("a", "Ann", 1);
    lake.write(topic);
    topic.feed = "second";
    topic.put("b", "Bob", 1);
    lake.write(topic);
    topic.feed = "first";
    topic.put("c", "Cid", 1);

    assertThatThrownBy(() -> lake.write(topic)).hasMessageContaining("add first");
    assertThat(lake.users()).containsExactly("b Bob 1");

    lake.settings.put(REPLACING, "first");
    lake.write(topic);
    assertThat(lake.users()).containsExactly("c Cid 1");
  }

  @Test
  void givenAReplacedFeed_whenItsSourceStillSends_thenItsEventsAreNotIgnored() throws Exception {
    lake.settings.put(REPLACING, "second");
    topic.put("a", "Ann", 1);
    lake.write(topic);
    topic.feed = "second";
    topic.put("b", "Bob", 1);
    topic.feed = "first";
    topic.put("c", "Cid", 1);
    topic.feed = "second";
    topic.put("d", "Dan", 1);
    lake.start().open(topic, 0).drain();

    assertThatThrownBy(() -> lake.write(topic)).hasMessageContaining("defradb.groups");
    lake.settings.put(KEEP, "true");
    lake.write(topic);
    assertThat(lake.users()).containsExactly("b Bob 1", "c Cid 1", "d Dan 1");
  }

  @Test
  void givenRowsOfARestoredFeed_whenANewOneBegins_thenTheyCountAsFormerRows() throws Exception {
    topic.put("a", "Ann", 1);
    lake.write(topic);
    beginFeed("restored");
    topic.put("a", "Ann", 2).headers().addBoolean("defradb.partial", true);
    lake.write(topic);
    beginFeed("third");
    topic.put("b", "Bob", 1);

    assertThatThrownBy(() -> lake.write(topic)).hasMessageContaining("add third");
    lake.settings.put(REPLACING, "third");
    lake.write(topic);
    assertThat(lake.users()).containsExactly("b Bob 1");
  }

  @Test
  void givenOnlyDeletedRowsOfAFormerFeed_whenANewOneBegins_thenTheTaskContinues() throws Exception {
    topic.put("a", "Ann", 1);
    lake.write(topic);
    topic.delete("a");
    lake.write(topic);
    beginFeed("second");
    topic.put("b", "Bob", 1);
    lake.write(topic);

    assertThat(lake.users()).containsExactly("b Bob 1");
  }

  private void beginFeed(String id) {
    topic.feed = id;
    topic.seq = 0;
  }
}
