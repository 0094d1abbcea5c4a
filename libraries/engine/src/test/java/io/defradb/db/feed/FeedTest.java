package io.defradb.db.feed;

import static io.defradb.db.feed.LogDatabase.change;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.db.feed.FeedQuery.OriginKind;
import io.defradb.db.feed.FeedQuery.Part;
import io.defradb.db.feed.FeedReader.Stop;
import io.defradb.db.feed.LogDatabase.Change;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogKeys;
import io.defradb.db.log.Origin;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.event.EventBus;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import io.defradb.testing.Seeds;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Positions, filters, pages and retention, with a stored log. */
class FeedTest {
  private static final Instant START = Instant.parse("2026-01-02T03:04:05.123456Z");
  private static final FeedQuery ALL = new FeedQueryBuilder().build();
  private static final FeedQuery FOLDED = new FeedQueryBuilder().folded().build();
  private static final FeedQuery IMAGES = new FeedQueryBuilder().parts(Part.AFTER).build();

  private final LogDatabase database = new LogDatabase();
  private final FeedState state = FeedState.open(database.store, "boot", new Random(1));
  private Instant now = START;
  private final InstantSource clock = () -> now;
  private final Feed feed = new Feed(database, state, new EventBus(), clock);
  private final ImageRetention retention =
      new ImageRetention(database, database.store, state, clock, Duration.ofDays(7));

  /** Accepts {@code room} entries, then is full. */
  private static final class Sheet implements FeedSink {
    final List<Long> seqs = new ArrayList<>();
    final List<String> texts = new ArrayList<>();
    private final int room;

    Sheet(int room) {
      this.room = room;
    }

    @Override
    public void accept(long seq, JsonWriter json) {
      seqs.add(seq);
      texts.add(new String(json.toBytes(), StandardCharsets.UTF_8));
    }

    @Override
    public boolean isFull() {
      return seqs.size() >= room;
    }
  }

  private FeedReader open(long since, FeedQuery query) {
    return feed.open(state.feedId(), new Feed.Start.After(since), query, Principal.ANONYMOUS);
  }

  private List<Long> read(long since, FeedQuery query) {
    var sheet = new Sheet(Integer.MAX_VALUE);
    assertThat(open(since, query).read(sheet, Long.MAX_VALUE)).isEqualTo(Stop.END);
    return sheet.seqs;
  }

  private void append(Change... changes) {
    database.append(now, changes);
  }

  @Test
  void entriesComeInOrderFromAnyPlace() {
    append(change("User", "bae-1", 1), change("User", "bae-2", 2));
    append(change("Post", "bae-3", 3));
    assertThat(read(0, ALL)).containsExactly(1L, 2L, 3L);
    assertThat(read(1, ALL)).containsExactly(2L, 3L);
    assertThat(read(3, ALL)).isEmpty();
  }

  @Test
  void anEntrySaysWhatTheContractShows() {
    append(change("User", "bae-1", 1), change("User", "bae-2", 2));
    var sheet = new Sheet(10);
    open(1, new FeedQueryBuilder().parts(Part.AFTER, Part.BEFORE).build()).read(sheet, 10);
    assertThat(sheet.texts.get(0))
        .startsWith(
            "{\"seq\":2,\"txn\":{\"id\":1,\"index\":1,\"size\":2},\"kind\":\"document\","
                + "\"op\":\"update\",\"cid\":\"bafy")
        .endsWith(
            "\"docID\":\"bae-2\",\"collection\":\"User\",\"collectionID\":\"id-User\","
                + "\"schemaVersionID\":\"id-User\",\"fields\":[\"age\"],\"height\":1,\"heads\":[],"
                + "\"time\":\"2026-01-02T03:04:05.123456Z\",\"origin\":{\"kind\":\"local\"},"
                + "\"before\":null,\"after\":{\"age\":2}}");
  }

  @Test
  void aBriefEntryLeavesOutWhereItsDocumentComesFrom() {
    append(change("User", "bae-1", 1));
    FeedQuery brief = new FeedQueryBuilder().parts(Part.AFTER).brief().build();
    var sheet = new Sheet(10);
    open(0, brief).read(sheet, 10);
    assertThat(sheet.texts.get(0))
        .startsWith("{\"seq\":1,\"txn\":{\"id\":1,\"index\":0,\"size\":1},\"kind\":\"document\",")
        .endsWith(
            "\"docID\":\"bae-1\",\"collection\":\"User\",\"schemaVersionID\":\"id-User\","
                + "\"time\":\"2026-01-02T03:04:05.123456Z\",\"after\":{\"age\":1}}");
  }

  private static Change did(String docId, LogEntry.Op op) {
    return new Change("User", docId, op, Origin.LOCAL, 1);
  }

  @Test
  void givenATransaction_whenFolded_thenEachDocumentIsOneEntryAtItsLastPlace() {
    append(
        did("bae-1", LogEntry.Op.CREATE),
        did("bae-2", LogEntry.Op.UPDATE),
        did("bae-1", LogEntry.Op.UPDATE),
        did("bae-3", LogEntry.Op.CREATE),
        did("bae-2", LogEntry.Op.DELETE),
        did("bae-3", LogEntry.Op.DELETE));
    append(did("bae-1", LogEntry.Op.UPDATE));
    var sheet = new Sheet(10);
    FeedReader reader = open(0, FOLDED);
    assertThat(reader.read(sheet, Long.MAX_VALUE)).isEqualTo(Stop.END);
    assertThat(sheet.seqs).containsExactly(3L, 4L, 5L, 6L, 7L);
    assertThat(sheet.texts.stream().map(text -> text.replaceAll(".*\"op\":\"(\\w+)\".*", "$1")))
        .containsExactly("create", "create", "delete", "delete", "update");
    assertThat(reader.lastSeq()).isEqualTo(7);
  }

  @Test
  void givenAReaderThatPauses_whenFolded_thenItContinuesWithinTheTransaction() {
    append(
        did("bae-1", LogEntry.Op.CREATE),
        did("bae-2", LogEntry.Op.CREATE),
        did("bae-1", LogEntry.Op.UPDATE));
    FeedReader reader = open(0, FOLDED);
    var first = new Sheet(1);
    assertThat(reader.read(first, 1)).isEqualTo(Stop.PAUSE);
    assertThat(first.seqs).containsExactly(2L);
    assertThat(reader.lastSeq()).isZero();
    var second = new Sheet(5);
    assertThat(reader.read(second, 1)).isEqualTo(Stop.END);
    assertThat(second.seqs).containsExactly(3L);
    assertThat(reader.lastSeq()).isEqualTo(3);
  }

  @Test
  void aPageEndsWithAWholeTransaction() {
    append(change("User", "bae-1", 1), change("User", "bae-2", 2), change("User", "bae-3", 3));
    append(change("User", "bae-4", 4));
    FeedReader reader = open(0, ALL);
    var sheet = new Sheet(10);
    assertThat(reader.read(sheet, 1)).isEqualTo(Stop.LIMIT);
    assertThat(sheet.seqs).containsExactly(1L, 2L, 3L);
    assertThat(reader.lastSeq()).isEqualTo(3);
  }

  @Test
  void filteredEntriesMoveTheReaderOn() {
    append(change("User", "bae-1", 1));
    append(change("Post", "bae-2", 1));
    append(new Change("User", "bae-3", LogEntry.Op.CREATE, new Origin.Ingest("orders"), 1));
    FeedQuery posts = new FeedQueryBuilder().collections(Set.of("Post")).build();
    FeedReader reader = open(0, posts);
    var sheet = new Sheet(10);
    assertThat(reader.read(sheet, 10)).isEqualTo(Stop.END);
    assertThat(sheet.seqs).containsExactly(2L);
    assertThat(reader.lastSeq()).isEqualTo(3);
    FeedQuery ingested = new FeedQueryBuilder().origins(OriginKind.INGEST).build();
    assertThat(read(0, ingested)).containsExactly(3L);
  }

  @Test
  void hiddenDocumentsLeaveHoles() {
    append(change("User", "bae-1", 1), change("User", "bae-2", 1), change("User", "bae-3", 1));
    database.hide(Set.of("bae-2"));
    assertThat(read(0, ALL)).containsExactly(1L, 3L);
  }

  /** A reader receives each entry once, wherever it is interrupted and resumes. */
  @ParameterizedTest(name = "seed {0}")
  @Seeds(count = 5)
  void resumingAnywhereLosesAndDoublesNothing(long seed) {
    var random = new Random(seed);
    var got = new ArrayList<Long>();
    long written = 0;
    long since = 0;
    for (int round = 0; round < 200; round++) {
      var changes = new Change[random.nextInt(6)];
      for (int i = 0; i < changes.length; i++) {
        changes[i] = change("User", "bae-" + random.nextInt(20), i);
      }
      append(changes);
      written += changes.length;
      FeedReader reader = open(since, ALL);
      var sheet = new Sheet(1 + random.nextInt(8));
      for (int reads = random.nextInt(3); reads > 0; reads--) {
        reader.read(sheet, 1 + random.nextInt(10));
      }
      got.addAll(sheet.seqs);
      since = reader.lastSeq();
    }
    got.addAll(read(since, ALL));
    assertThat(got).hasSize((int) written).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void shardsTogetherAreTheWholeFeed() {
    for (int i = 0; i < 60; i++) {
      append(change("User", "bae-" + i, 1));
    }
    var all = new TreeMap<Long, Integer>();
    for (int shard = 0; shard < 4; shard++) {
      for (long seq : read(0, new FeedQueryBuilder().shard(new Shard(shard, 4)).build())) {
        all.merge(seq, 1, Integer::sum);
      }
    }
    assertThat(all).hasSize(60).allSatisfy((seq, times) -> assertThat(times).isEqualTo(1));
  }

  @Test
  void nowMeansOnlyWhatComes() {
    append(change("User", "bae-1", 1));
    FeedReader reader = feed.open(null, new Feed.Start.Now(), ALL, Principal.ANONYMOUS);
    assertThat(reader.lastTime()).isEqualTo(START);
    append(change("User", "bae-2", 1));
    var sheet = new Sheet(10);
    reader.read(sheet, 10);
    assertThat(sheet.seqs).containsExactly(2L);
  }

  @Test
  void aPlaceOfAnotherFeedOrBeyondTheEndIsGone() {
    append(change("User", "bae-1", 1));
    assertThatThrownBy(() -> feed.open("other", new Feed.Start.After(0), ALL, Principal.ANONYMOUS))
        .isInstanceOfSatisfying(
            FeedGoneException.class,
            gone -> {
              assertThat(gone.feedId()).isEqualTo(state.feedId());
              assertThat(gone.oldestSeq()).isEqualTo(1);
              assertThat(gone.newestSeq()).isEqualTo(1);
            });
    assertThatThrownBy(() -> open(2, ALL)).isInstanceOf(FeedGoneException.class);
  }

  /** The node was restored from an older backup and has made new commits since. */
  @Test
  void aPlaceWhoseEntryHasAnotherTimeIsGone() {
    append(change("User", "bae-1", 1));
    append(change("User", "bae-2", 2));
    FeedReader reader = openAt(new Feed.Start.After(1, START));
    var sheet = new Sheet(10);
    assertThat(reader.read(sheet, 10)).isEqualTo(Stop.END);
    assertThat(sheet.seqs).containsExactly(2L);
    assertThat(reader.lastTime()).isEqualTo(START);
    assertThatThrownBy(() -> openAt(new Feed.Start.After(1, START.minusNanos(1000))))
        .isInstanceOf(FeedGoneException.class)
        .hasMessageContaining("the node was restored from an older backup");
  }

  @Test
  void givenARemovedEntry_whenAnEarlierEntryIsNewerThanThePosition_thenThePositionIsGone() {
    append(change("User", "bae-1", 1));
    append(change("User", "bae-2", 2));
    append(change("User", "bae-3", 3));
    database.store.write(new WriteBatch().delete(LogKeys.ENTRIES, LogKeys.seq(2)), Durability.SYNC);

    for (Instant time : List.of(START.plusSeconds(60), START.minusMillis(500))) {
      var sheet = new Sheet(10);
      openAt(new Feed.Start.After(2, time)).read(sheet, 10);
      assertThat(sheet.seqs).containsExactly(3L);
    }
    assertThatThrownBy(() -> openAt(new Feed.Start.After(2, START.minusSeconds(2))))
        .isInstanceOf(FeedGoneException.class)
        .hasMessageContaining("the node was restored from an older backup");
  }

  @Test
  void givenAClockThatWasSetBack_whenTheEntryOfAPositionIsRemoved_thenThePositionStaysValid() {
    append(change("User", "bae-1", 1));
    now = START.minus(Duration.ofDays(365));
    append(change("User", "bae-2", 2));
    append(change("User", "bae-3", 3));
    database.store.write(new WriteBatch().delete(LogKeys.ENTRIES, LogKeys.seq(2)), Durability.SYNC);

    var sheet = new Sheet(10);
    openAt(new Feed.Start.After(2, now)).read(sheet, 10);

    assertThat(sheet.seqs).containsExactly(3L);
  }

  private FeedReader openAt(Feed.Start start) {
    return feed.open(state.feedId(), start, ALL, Principal.ANONYMOUS);
  }

  @Test
  void aReaderNoticesThatTheFeedWasRenewed() {
    append(change("User", "bae-1", 1));
    FeedReader reader = open(0, ALL);
    state.renew();
    assertThatThrownBy(() -> reader.read(new Sheet(1), 1)).isInstanceOf(FeedGoneException.class);
  }

  @Test
  void imagesAreRemovedByAgeAndTheirReadersToldSo() {
    append(change("User", "bae-1", 1));
    now = START.plus(Duration.ofDays(5));
    append(change("User", "bae-1", 2));
    retention.sweep();
    assertThat(feed.info().oldestImageSeq()).isEqualTo(1);
    now = START.plus(Duration.ofDays(8));
    retention.sweep();
    assertThat(feed.info().oldestImageSeq()).isEqualTo(2);
    assertThat(feed.info().oldestSeq()).isEqualTo(1);
    assertThatThrownBy(() -> open(0, IMAGES))
        .isInstanceOfSatisfying(
            FeedGoneException.class, gone -> assertThat(gone.oldestSeq()).isEqualTo(2));
    assertThat(read(1, IMAGES)).containsExactly(2L);
    assertThat(read(0, ALL)).containsExactly(1L, 2L);
    FeedState reopened = FeedState.open(database.store, "boot", new Random(2));
    assertThat(reopened.imagesRemovedUpTo()).isEqualTo(1);
    reopened.renew();
    assertThat(reopened.imagesRemovedUpTo()).as("the store is the same").isEqualTo(1);
  }

  @Test
  void givenAFilterThatNothingMatches_whenImagesAreRemoved_thenTheirChangesPass() {
    append(change("User", "bae-1", 1));
    now = START.plus(Duration.ofDays(5));
    append(change("User", "bae-1", 2));
    var isWanted = new DocumentFilter.Test(Map.of(), values -> false);
    FeedQuery nothing = new FeedQueryBuilder().filter(catalog -> Map.of("User", isWanted)).build();
    assertThat(read(0, nothing)).isEmpty();
    now = START.plus(Duration.ofDays(8));
    retention.sweep();
    assertThat(read(0, nothing)).containsExactly(1L);
  }

  @Test
  void givenAReaderWhileImagesAreRemoved_whenItReads_thenItIsInformed() {
    append(change("User", "bae-1", 1));
    FeedReader reader = open(0, IMAGES);
    now = START.plus(Duration.ofDays(8));
    var read = new ArrayList<String>();
    var store =
        new KeyValueStore() {
          @Override
          public Snapshot snapshot() {
            return database.store.snapshot();
          }

          @Override
          public void write(WriteBatch batch, Durability durability) {
            database.store.write(batch, durability);
            var sheet = new Sheet(1);
            assertThatThrownBy(() -> reader.read(sheet, 1)).isInstanceOf(FeedGoneException.class);
            read.addAll(sheet.texts);
          }

          @Override
          public long sizeBytes() {
            return 0;
          }

          @Override
          public void close() {}
        };
    new ImageRetention(database, store, state, clock, Duration.ofDays(7)).sweep();
    assertThat(read).isEmpty();
  }

  @Test
  void consumersHoldImagesBackUntilTheyExpire() {
    append(change("User", "bae-1", 1));
    append(change("User", "bae-1", 2));
    append(change("User", "bae-1", 3));
    feed.register("slow", state.feedId(), 2, Duration.ofDays(9));
    assertThat(feed.consumers())
        .containsExactly(
            new FeedConsumer(
                "slow", 2, START.truncatedTo(ChronoUnit.MILLIS).plus(Duration.ofDays(9))));
    now = START.plus(Duration.ofDays(8));
    retention.sweep();
    assertThat(feed.info().oldestImageSeq()).isEqualTo(2);
    now = START.plus(Duration.ofDays(10));
    assertThat(feed.consumers()).isEmpty();
    retention.sweep();
    assertThat(feed.info().oldestImageSeq()).isEqualTo(4);
  }

  @Test
  void aConsumerIsOfThisFeedAndBounded() {
    assertThatThrownBy(() -> feed.register("a", "other", 0, Duration.ofDays(1)))
        .isInstanceOf(FeedGoneException.class);
    assertThatThrownBy(() -> feed.register("a", state.feedId(), 2, Duration.ofDays(1)))
        .isInstanceOf(FeedGoneException.class);
    assertThatThrownBy(() -> feed.register("a", state.feedId(), 0, Duration.ofDays(1000)))
        .isInstanceOf(DefraException.class);
    for (int i = 0; i < 1000; i++) {
      feed.register("c" + i, state.feedId(), 0, Duration.ofDays(1));
    }
    feed.register("c7", state.feedId(), 1, Duration.ofDays(1));
    assertThatThrownBy(() -> feed.register("more", state.feedId(), 0, Duration.ofDays(1)))
        .isInstanceOf(DefraException.class);
    feed.unregister("c7");
    feed.register("more", state.feedId(), 0, Duration.ofDays(1));
    assertThat(feed.consumers()).hasSize(1000);
  }
}
