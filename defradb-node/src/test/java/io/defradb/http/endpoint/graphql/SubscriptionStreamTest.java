package io.defradb.http.endpoint.graphql;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.db.Database;
import io.defradb.db.StoreFixture;
import io.defradb.db.Transaction;
import io.defradb.db.feed.Feed;
import io.defradb.db.log.FrameWriter;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogKeys;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.StreamBuffer;
import io.defradb.http.StreamSource.Progress;
import io.defradb.query.operator.QueryLimits;
import io.defradb.query.plan.ViewQueries;
import io.defradb.request.Page;
import io.defradb.request.Select;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.WriteBatch;
import io.defradb.storage.memory.MemoryStore;
import io.defradb.v019.Dialect;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SubscriptionStreamTest {
  private static final Select USERS =
      new Select(
          "User", "User", "User", null, null, null, null, null, Page.WHOLE, false, List.of());

  private final AtomicLong nanos = new AtomicLong();

  private final StoreFixture store = StoreFixture.inMemory();
  private final Feed feed =
      new Feed(store.database(), store.feedState(), store.events(), InstantSource.system());
  private boolean isBusy;

  @AfterEach
  void stop() {
    store.close();
  }

  private SubscriptionStream stream(Database database) {
    return stream(database, EventFormat.PLAIN);
  }

  private SubscriptionStream stream(Database database, EventFormat format) {
    var events =
        new SubscriptionEvents(
            Dialect.newRequestRunner(QueryLimits.DEFAULT, ViewQueries.NONE),
            USERS,
            Principal.ANONYMOUS,
            (transaction, query) -> {
              if (isBusy) {
                throw new DefraException(ErrorCode.BUSY, "too many long queries");
              }
              query.run();
            },
            format);
    var start = new Cursor(feed.id(), 0, null);
    return new SubscriptionStream(
        database, feed, events, format, start, format != EventFormat.PLAIN, nanos::get);
  }

  private String pullAfter(long seconds, SubscriptionStream stream) {
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
    var out = new StreamBuffer();
    stream.pull(out);
    return StandardCharsets.UTF_8.decode(out.take()).toString();
  }

  @Test
  void givenABusyNode_thenAnEventIsRepeatedUntilItIsSentOrTheStreamEnds() {
    store.addSchema("type User { name: String }");
    SubscriptionStream patient = stream(store.database(), EventFormat.NAMED);
    SubscriptionStream ending = stream(store.database(), EventFormat.NAMED);
    store.create("User", Map.of());
    isBusy = true;

    assertThat(pullAfter(0, patient)).contains("heartbeat").doesNotContain("errors");
    for (int i = 0; i < 30; i++) {
      assertThat(pullAfter(1, ending)).doesNotContain("errors");
    }
    assertThat(pullAfter(1, ending)).contains("BUSY").endsWith("event: complete\ndata:\n\n");
    isBusy = false;
    assertThat(pullAfter(1, patient)).containsOnlyOnce("\"User\":[{}]");
  }

  @Test
  void givenOnlyChangesOfOtherCollections_thenHeartbeatsAdvanceTheCursor() {
    store.addSchema("type User { name: String } type Other { n: Int }");
    SubscriptionStream stream = stream(store.database(), EventFormat.NAMED);
    pullAfter(0, stream);
    store.create("Other", Map.of());

    assertThat(pullAfter(1, stream)).isEmpty();
    assertThat(pullAfter(15, stream))
        .startsWith("id: " + feed.id() + ":" + store.newestSeq() + ":");
    assertThat(pullAfter(15, stream)).isEqualTo(": keep-alive\n\n");
  }

  @Test
  void givenAClientThatDoesNotRead_thenAPullEndsWhenItsBufferIsFull() {
    store.addSchema("type User { name: String }");
    SubscriptionStream stream = stream(store.database(), EventFormat.LINES);
    for (int i = 0; i < 1500; i++) {
      store.create("User", Map.of("name", new Value.Text("" + i)));
    }

    assertThat(pullAfter(0, stream).length())
        .isBetween(StreamBuffer.FULL_BYTES, StreamBuffer.FULL_BYTES + 200);
  }

  @Test
  void givenNoEvents_whenFifteenSecondsPass_thenACommentIsSent() {
    SubscriptionStream stream = stream(databaseWithLog(0));
    var out = new StreamBuffer();
    nanos.set(TimeUnit.SECONDS.toNanos(14));
    assertThat(stream.pull(out)).isEqualTo(Progress.waitAtMost(1000));
    assertThat(out.length()).isZero();
    nanos.set(TimeUnit.SECONDS.toNanos(15));
    assertThat(stream.pull(out)).isEqualTo(Progress.waitAtMost(15_000));
    assertThat(out.length()).isEqualTo(": keep-alive\n\n".length());
  }

  @Test
  void givenALongLogWithNothingToReport_whenPulled_thenOthersTakeTheirTurnBetween() {
    SubscriptionStream stream = stream(databaseWithLog(15_000));
    var out = new StreamBuffer();
    assertThat(stream.pull(out)).isEqualTo(Progress.waitAtMost(0));
    assertThat(stream.pull(out)).isEqualTo(Progress.waitAtMost(15_000));
    assertThat(out.length()).isZero();
  }

  /**
   * Returns a database with one collection, whose log contains many entries that grant access to
   * one document.
   */
  private static Database databaseWithLog(int entries) {
    LogEntry entry =
        LogEntry.ofAccess(new DocId("bae-1"), "v", 1, List.of(), Instant.EPOCH, Origin.LOCAL, null);
    var frame = new FrameWriter();
    frame.add(1, List.of(entry), 0, List.of(), false);
    byte[] pack = frame.finish(1);
    var batch = new WriteBatch();
    for (int seq = 1; seq <= entries; seq++) {
      batch.put(LogKeys.ENTRIES, LogKeys.seq(seq), pack);
    }
    var store = new MemoryStore();
    store.write(batch, Durability.OS);
    Catalog catalog;
    try (var node = StoreFixture.inMemory()) {
      node.addSchema("type User { name: String }");
      catalog =
          answering(Catalog.class, Map.of("activeByName", Optional.of(node.collection("User"))));
    }
    Map<String, Object> answers =
        Map.of("catalog", catalog, "log", new LogReader(store.snapshot()));
    return answering(
        Database.class,
        Map.of("begin", answering(Transaction.class, answers), "syncedSeq", Long.MAX_VALUE));
  }

  private static <T> T answering(Class<T> type, Map<String, Object> answers) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> answers.get(method.getName())));
  }
}
