package io.defradb.db.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.feed.FeedQuery.Part;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.schema.CollectionVersion;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Schemas are patched node by node. Meanwhile commits arrive with versions that this node does not
 * have yet.
 */
class UnknownVersionTest {
  private static final String SDL = "type User { name: String }";
  private static final String MORE_FIELDS =
      "[{\"op\":\"add\",\"path\":\"/User/Fields/-\",\"value\":{\"Name\":\"more\",\"Kind\":\"String\"}}]";

  private static final String LENS = "{\"Lenses\":[{\"Path\":\"file:///not/run.wasm\"}]}";

  private final Replica patched = new Replica(SDL, WriteRandom.of(new Random(1)), null);
  private final Replica behind = new Replica(SDL, WriteRandom.of(new Random(2)), null);

  private void sync() {
    sync(patched, behind);
  }

  private static void sync(Replica from, Replica to) {
    from.tips().forEach((cid, name) -> to.merge(name, cid, from.below(cid)));
  }

  private List<String> feed(Set<String> collections) {
    return feed(behind, collections, DocumentFilter.NONE);
  }

  private static List<String> feed(
      Replica replica, Set<String> collections, DocumentFilter filter) {
    FeedQuery query =
        new FeedQueryBuilder().collections(collections).parts(Part.AFTER).filter(filter).build();
    List<String> entries = new ArrayList<>();
    open(replica)
        .open(null, new Feed.Start.After(0), query, Principal.ANONYMOUS)
        .read(into(entries), Long.MAX_VALUE);
    return entries;
  }

  /** Returns the only document of a snapshot. */
  private static String snapshot(Replica replica) {
    var query =
        new SnapshotQuery(
            List.of("User"), Shard.ALL, null, Long.MAX_VALUE, DocumentFilter.NONE, null);
    List<String> lines = new ArrayList<>();
    try (SnapshotReader reader = open(replica).snapshot(query, Principal.ANONYMOUS)) {
      reader.read(into(lines), Long.MAX_VALUE);
    }
    assertThat(lines).hasSize(1);
    return lines.get(0);
  }

  private static Feed open(Replica replica) {
    var state = FeedState.open(replica.store(), "boot", new Random(3));
    return new Feed(replica.database(), state, replica.events(), InstantSource.system());
  }

  private static FeedSink into(List<String> lines) {
    return new FeedSink() {
      @Override
      public void accept(long seq, JsonWriter json) {
        lines.add(new String(json.toBytes(), StandardCharsets.UTF_8));
      }

      @Override
      public boolean isFull() {
        return false;
      }
    };
  }

  private static String activeVersion(Replica replica) {
    try (Transaction transaction = replica.database().begin(true)) {
      return transaction.catalog().activeByName("User").orElseThrow().versionId();
    }
  }

  /** The migration's description of both versions exists before the schema of the new one. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenAMigrationSetBeforeItsVersionComes_whenACommitComesAtIt_thenItIsShownAnyway(
      boolean isDestination) {
    DocId docId = patched.create("User", "{\"name\":\"old\"}", EncryptionChoice.NONE);
    sync();
    String first = activeVersion(patched);
    try (Transaction transaction = patched.database().begin(false)) {
      new CollectionEditor().patchSchemas(transaction, MORE_FIELDS, null, true);
      transaction.commit();
    }
    String second = activeVersion(patched);
    try (Transaction transaction = behind.database().begin(false)) {
      String source = isDestination ? first : second;
      String destination = isDestination ? second : "third";
      new CollectionEditor().setMigration(transaction, source, destination, LENS);
      transaction.commit();
    }
    patched.update("User", docId, "{\"name\":\"new\",\"more\":\"x\"}");
    sync();

    assertThat(feed(Set.of("User")).get(1)).contains("\"after\":{\"name\":\"new\"}");
    try (Transaction transaction = behind.database().begin(true)) {
      CollectionVersion user = transaction.catalog().activeByName("User").orElseThrow();
      assertThat(transaction.documents(Principal.NODE).get(user, docId, false).orElseThrow())
          .extracting(document -> document.value(user.indexOf("name")))
          .isEqualTo(new Value.Text("new"));
    }
  }

  @Test
  void givenACommitAtAVersionBeforeAField_whenFilteredByThatField_thenItsValueCountsAndIsShown() {
    DocId docId = behind.create("User", "{\"name\":\"old\"}", EncryptionChoice.NONE);
    sync(behind, patched);
    try (Transaction transaction = patched.database().begin(false)) {
      new CollectionEditor().patchSchemas(transaction, MORE_FIELDS, null, true);
      transaction.commit();
    }
    patched.update("User", docId, "{\"more\":\"x\"}");
    behind.update("User", docId, "{\"name\":\"new\"}");
    sync(behind, patched);

    var isWanted =
        new DocumentFilter.Test(
            Map.of("more", FieldKind.STRING),
            values -> values.apply("more").equals(new Value.Text("x")));
    List<String> entries = feed(patched, Set.of(), catalog -> Map.of("User", isWanted));
    assertThat(entries).hasSize(2);
    String version = "\"schemaVersionID\":\"" + activeVersion(patched) + "\"";
    assertThat(entries.get(1)).contains(version, "\"after\":{\"more\":\"x\",\"name\":\"new\"}");
    assertThat(snapshot(patched)).contains(version, "\"more\":\"x\"");
    assertThat(feed(patched, Set.of("User"), DocumentFilter.NONE).get(0))
        .as("a change from before the field")
        .contains("\"schemaVersionID\":\"" + activeVersion(behind) + "\"");
  }

  @Test
  void givenACommitAtAVersionThatIsNotHere_whenTheFeedIsRead_thenItIsShownAtTheActiveOne() {
    DocId docId = patched.create("User", "{\"name\":\"old\"}", EncryptionChoice.NONE);
    sync();
    try (Transaction transaction = patched.database().begin(false)) {
      new CollectionEditor().patchSchemas(transaction, MORE_FIELDS, null, true);
      transaction.commit();
    }
    patched.update("User", docId, "{\"name\":\"new\",\"more\":\"x\"}");
    sync();

    for (Set<String> collections : List.of(Set.<String>of(), Set.of("User"))) {
      List<String> entries = feed(collections);
      assertThat(entries).hasSize(2);
      assertThat(entries.get(1))
          .contains("\"collection\":\"User\"", "\"op\":\"update\"", "\"after\":{\"name\":\"new\"}");
    }
    assertThat(snapshot(behind)).contains("\"schemaVersionID\":\"" + activeVersion(behind) + "\"");
  }
}
