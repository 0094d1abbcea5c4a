package io.defradb.db.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.RetryingTransactions;
import io.defradb.db.audit.StoreAudit;
import io.defradb.db.write.WriteRandom;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** An index can be added while every attempt meets a concurrent write. */
class IndexDuringWritesTest {
  private static final IndexDescription INDEX =
      new IndexDescription(
          "values", 0, List.of(new IndexDescription.IndexedField("value", false)), false);

  private final Replica replica =
      new Replica(
          "type Reading { value: Int } type Note { value: Int }",
          WriteRandom.of(new Random(1)),
          null);
  private final List<Thread> writers = new ArrayList<>();

  @Test
  void givenAWriteDuringEachAttempt_whenAnIndexIsAdded_thenOnlyTheWritesOfItsTypeWait()
      throws InterruptedException {
    List<Thread.State> states = new ArrayList<>();

    new RetryingTransactions(replica.database(), 1)
        .transact(
            false,
            transaction -> {
              CollectionVersion readings = transaction.catalog().requireByName("Reading");
              IndexDescription index = transaction.catalog().createIndex(readings, INDEX);
              states.add(write("Note"));
              states.add(write("Reading"));
              return index;
            });
    for (Thread writer : writers) {
      writer.join();
    }

    assertThat(states)
        .containsExactly(
            Thread.State.TERMINATED,
            Thread.State.TERMINATED,
            Thread.State.TERMINATED,
            Thread.State.TIMED_WAITING);
    assertThat(replica.state().get("Reading")).hasSize(2);
    StoreAudit.run(replica.store(), replica.storeDatabase());
  }

  /** Creates a document in another thread, and returns its state when it has ended or waits. */
  private Thread.State write(String type) {
    String json = "{\"value\":" + writers.size() + "}";
    var transactions = new RetryingTransactions(replica.database(), 1);
    var writer =
        new Thread(() ->
            transactions.transact(
                false,
                transaction -> {
                  CollectionVersion version = transaction.catalog().requireByName(type);
                  return transaction
                      .writer(Principal.ANONYMOUS)
                      .create(version, Replica.parse(version, json), EncryptionChoice.NONE);
                }));
    writers.add(writer);
    writer.start();
    return await()
        .until(
            writer::getState,
            it -> it == Thread.State.TERMINATED || it == Thread.State.TIMED_WAITING);
  }
}
