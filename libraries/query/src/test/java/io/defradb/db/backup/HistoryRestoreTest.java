package io.defradb.db.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.DocumentAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.memory.MemoryStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class HistoryRestoreTest {
  private static final Principal OWNER =
      new Principal("did:key:z6MkhaXgBZDvotDkL5257faiztiGiC2QtKLGpbnnEGta2doK");
  private static final String SDL =
      "type Note @policy(id: \"POLICY\", resource: \"note\") { text: String }";
  private static final Replica.Protection PROTECTION =
      new Replica.Protection(
          OWNER,
          "{\"name\":\"p\",\"resources\":{\"note\":{\"permissions\":{\"read\":{\"expr\":\"owner\"},"
              + "\"update\":{\"expr\":\"owner\"},\"delete\":{\"expr\":\"owner\"}},"
              + "\"relations\":{\"owner\":{\"types\":[\"actor\"]}}}}}");

  /** Two commits with such a text exceed one transaction of the restore. */
  private static final int TEXT_LENGTH = 17 << 20;

  private final Replica from = replica(1);
  private final Replica to = replica(2);
  private int looks;

  private static Replica replica(int seed) {
    return new Replica(
        new MemoryStore(),
        SDL,
        WriteRandom.of(new Random(seed)),
        null,
        InstantSource.system(),
        PROTECTION);
  }

  private static CollectionVersion notes(Transaction transaction) {
    return transaction.catalog().activeByName("Note").orElseThrow();
  }

  private static String text(String letter) {
    return "{\"text\":\"" + letter.repeat(TEXT_LENGTH) + "\"}";
  }

  private byte[] exported() throws IOException {
    var file = new ByteArrayOutputStream();
    try (Transaction transaction = from.database().begin(true)) {
      var options = new ExportOptions(ExportOptions.Content.COMMITS, false, false);
      new BackupExport(transaction, OWNER, List.of(), options).write(null, file);
    }
    return file.toByteArray();
  }

  /**
   * Runs a transaction, and first checks what a reader would find if the restore had been killed
   * before it.
   */
  private <T> T transact(DocId docId, Function<Transaction, T> work) {
    T answer;
    try (Transaction transaction = to.database().begin(false)) {
      answer = work.apply(transaction);
      transaction.commit();
    }
    try (Transaction transaction = to.database().begin(true)) {
      if (transaction.commits().heads(docId).isPresent()) {
        looks++;
        for (Permission permission : Permission.values()) {
          assertThat(isAllowed(transaction, OWNER, permission, docId)).isTrue();
          assertThat(isAllowed(transaction, Principal.ANONYMOUS, permission, docId)).isFalse();
        }
      }
    }
    return answer;
  }

  private static boolean isAllowed(
      Transaction transaction, Principal principal, Permission permission, DocId docId) {
    return transaction.access().isAllowed(principal, permission, notes(transaction), docId);
  }

  @Test
  void givenAProtectedDocumentOfSeveralTransactions_whenRestored_thenItIsTheOwnersFromTheFirstOn()
      throws IOException {
    DocId docId = from.create(OWNER, "Note", text("a"), EncryptionChoice.NONE);
    from.update(OWNER, "Note", docId, text("b"));
    var transactions =
        new HistoryRestore.Transactions() {
          @Override
          public <T> T transact(Function<Transaction, T> work) {
            return HistoryRestoreTest.this.transact(docId, work);
          }
        };

    new HistoryRestore(transactions, OWNER, new BackupWarnings(false))
        .read(new ByteArrayInputStream(exported()));

    assertThat(looks).isGreaterThan(1);
    assertThat(to.heads()).isEqualTo(from.heads());
  }
}
