package io.defradb.db.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.db.Database;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.db.write.WriteRandom;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * A fleet gets a new schema node by node, so changes of new fields arrive before the fields exist.
 */
class DeferredChangesTest {
  private static final String SDL = "type User { name: String @index }";
  private static final String MORE_FIELDS =
      """
      [{"op":"add","path":"/User/Fields/-","value":{"Name":"more","Kind":"String"}},
       {"op":"add","path":"/User/Fields/-","value":{"Name":"count","Kind":"Int","Typ":4}},
       {"op":"add","path":"/User/Fields/-","value":{"Name":"sum","Kind":"Float","Typ":4}}]
      """;

  private final Replica first = new Replica(SDL, WriteRandom.of(new Random(1)), null);
  private final Replica last = new Replica(SDL, WriteRandom.of(new Random(2)), null);

  private static void patch(Replica replica) {
    try (Transaction transaction = replica.database().begin(false)) {
      new CollectionEditor().patchSchemas(transaction, MORE_FIELDS, null, true);
      transaction.commit();
    }
  }

  /** Adds the fields in the way of a sync, which leaves their values to the background. */
  private void takeOverFields() {
    try (Transaction transaction = last.database().begin(false)) {
      new CollectionEditor().takeOver(transaction, first.database().read(it -> it.catalog().all()));
      transaction.commit();
    }
  }

  private static void sync(Replica from, Replica to) {
    from.tips().forEach((cid, collection) -> to.merge(collection, cid, from.below(cid)));
  }

  private void requireEqual() {
    assertThat(last.state()).isEqualTo(first.state());
    assertThat(last.heads()).isEqualTo(first.heads());
  }

  private DocId written() {
    patch(first);
    DocId docId =
        first.create(
            "User",
            "{\"name\":\"a\",\"more\":\"x\",\"count\":5,\"sum\":0.1}",
            EncryptionChoice.NONE);
    first.update("User", docId, "{\"count\":7,\"more\":\"y\",\"sum\":0.2}");
    sync(first, last);
    return docId;
  }

  @Test
  void givenChangesOfFieldsThatAreNotHere_whenTheFieldsCome_thenTheDocumentHasThem() {
    written();
    var late = new DeferredChanges(last.database());
    late.apply();
    takeOverFields();
    late.apply();
    requireEqual();
    List<LogEntry> log = last.log(0);
    LogEntry reported = log.get(log.size() - 1);
    assertThat(reported.kind()).isEqualTo(LogEntry.Kind.DOCUMENT);
    assertThat(last.image(reported.seq()).after()).containsEntry("more", Bytes.hex("6179"));
    late.apply();
    new DeferredChanges(last.database()).apply();
    assertThat(last.log(reported.seq())).isEmpty();
  }

  @Test
  void givenTheFieldsWrittenHereMeanwhile_whenLateChangesAreApplied_thenNothingIsLostOrDoubled() {
    DocId docId = written();
    takeOverFields();
    last.update("User", docId, "{\"count\":1,\"more\":\"z\",\"sum\":0.4}");
    sync(last, first);
    first.update("User", docId, "{\"count\":10,\"sum\":0.7}");
    sync(first, last);
    new DeferredChanges(last.database()).apply();
    requireEqual();
    JsonNode document = last.state().get("User").iterator().next();
    assertThat(document.get("count").asLong()).isEqualTo(23);
    assertThat(document.get("more").asText()).isEqualTo("y");
  }

  @Test
  void givenChangesOfFieldsThatAreNotHere_whenTheyAreAdded_thenTheValuesShowAtOnce() {
    written();
    patch(last);
    requireEqual();
  }

  @Test
  void givenNoChangeThatCameEarly_whenTheFieldsCome_thenNothingIsWritten() {
    patch(last);
    assertThatCode(new DeferredChanges(new ReadOnly(last.database()))::apply)
        .doesNotThrowAnyException();
  }

  private record ReadOnly(Database database) implements Database {
    @Override
    public Transaction begin(boolean isReadOnly) {
      assertThat(isReadOnly).isTrue();
      return database.begin(true);
    }

    @Override
    public Transaction begin(Origin origin) {
      throw new AssertionError("a transaction that writes");
    }

    @Override
    public void close() {}
  }
}
