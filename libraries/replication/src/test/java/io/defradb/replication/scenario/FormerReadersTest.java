package io.defradb.replication.scenario;

import static io.defradb.replication.testing.ProtectedNotes.COLLECTION;
import static io.defradb.replication.testing.ProtectedNotes.OWNER;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.DocumentAccess.Relationship;
import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedQuery;
import io.defradb.db.feed.FeedSink;
import io.defradb.db.feed.Shard;
import io.defradb.db.feed.SnapshotQuery;
import io.defradb.db.feed.SnapshotReader;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.replication.testing.RetentionNodes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks what the feed tells a reader about a document that it may no longer read. */
@Tag("slow")
class FormerReadersTest extends RetentionNodes {
  private final Principal reader = new Principal(node("reader", true).did());
  private final DocId note =
      edge.replica().create(OWNER, COLLECTION, "{\"text\":\"a\"}", EncryptionChoice.NONE);
  private final Relationship reading = new Relationship(note.text(), "reader", reader.did());

  @BeforeEach
  void share() {
    edge.replica().relate(OWNER, COLLECTION, reading);
    run(5);
  }

  @Test
  void givenARevocation_whenTheNoteIsErased_thenTheErasureReplacesTheDeleteInASnapshot() {
    revoke();
    assertThat(snapshot()).singleElement().asString().contains(note.text(), "leftFilter");

    erase();

    assertThat(snapshot()).singleElement().asString().contains(note.text(), "\"erased\":true");
  }

  @Test
  void givenARevocation_whenTheNoteIsEvicted_thenASnapshotKeepsWhatMayBeItsOnlyCopy() {
    revoke();

    evict();

    assertThat(snapshot()).isEmpty();
  }

  @Test
  void givenARevocationAfterAnEviction_whenTheNoteIsErased_thenTheFormerReaderLearnsOfIt() {
    evict();
    revoke();
    long before = edge.feed().info().newestSeq();

    erase();

    assertThat(changes(before, reader)).singleElement().asString().contains("\"erased\":true");
    assertThat(changes(before, Principal.ANONYMOUS)).isEmpty();
  }

  @Test
  void givenADroppedCollection_whenAPeerErasesItsNote_thenTheFeedStaysReadable() {
    edge.erasures().trust(hub.id().toString());
    try (Transaction transaction = edge.replica().database().begin(false)) {
      transaction.catalog().remove(Set.of(edge.replica().collectionId(COLLECTION)));
      transaction.commit();
    }
    long before = edge.feed().info().newestSeq();

    hub.erasures().order(COLLECTION, List.of(note.text()), OWNER, true);
    run(60);

    assertThat(changes(before, OWNER)).singleElement().asString().contains("\"erased\":true");
  }

  private void revoke() {
    try (Transaction transaction = edge.replica().database().begin(false)) {
      transaction
          .access()
          .removeRelationship(OWNER, transaction.catalog().requireByName(COLLECTION), reading);
      transaction.commit();
    }
  }

  private void evict() {
    edge.retention().set(COLLECTION, evictAfter(1, hub));
    run(60);
    assertThat(edge.replica().state().get(COLLECTION)).isEmpty();
  }

  private void erase() {
    edge.erasures().order(COLLECTION, List.of(note.text()), OWNER, true);
    run(10);
  }

  private List<String> snapshot() {
    var query =
        new SnapshotQuery(
            List.of(COLLECTION), Shard.ALL, null, 0, DocumentFilter.NONE, DocumentFilter.NONE);
    var lines = new Lines(new ArrayList<>());
    try (SnapshotReader snapshot = edge.feed().snapshot(query, reader)) {
      assertThat(snapshot.read(lines, Long.MAX_VALUE)).isFalse();
    }
    return lines.all();
  }

  private List<String> changes(long after, Principal principal) {
    var query =
        new FeedQuery(
            Set.of(),
            Set.of(),
            Shard.ALL,
            Set.of(LogEntry.Kind.DOCUMENT),
            Set.of(FeedQuery.OriginKind.values()),
            Set.of(),
            false,
            FeedQuery.Detail.FULL,
            DocumentFilter.NONE);
    var lines = new Lines(new ArrayList<>());
    edge.feed()
        .open(null, new Feed.Start.After(after), query, principal)
        .read(lines, Long.MAX_VALUE);
    return lines.all();
  }

  private record Lines(List<String> all) implements FeedSink {
    @Override
    public void accept(long seq, JsonWriter json) {
      all.add(new String(json.toBytes(), StandardCharsets.UTF_8));
    }

    @Override
    public boolean isFull() {
      return false;
    }
  }
}
