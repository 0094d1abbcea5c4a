package io.defradb.replication.job.replicator;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.storage.memory.MemoryStore;
import java.time.InstantSource;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PushRecipientTest {
  @Test
  void givenPolicies_whenADocumentIsOfAnUnknownCollection_thenItIsNotPushed() {
    var replica =
        new Replica(
            new MemoryStore(),
            ProtectedNotes.SDL,
            WriteRandom.of(new Random(1)),
            null,
            InstantSource.system(),
            ProtectedNotes.PROTECTION);
    DocId docId = replica.create("Note", "{}", EncryptionChoice.NONE);
    var peer = PeerId.of(MemoryHosts.key("peer").publicKey());
    var recipient =
        new PushRecipient(
            replica.database(),
            new ScriptedTarget(log -> new CompletableFuture<>()).views(),
            peer,
            null);

    try (Transaction transaction = replica.database().begin(true)) {
      assertThat(recipient.mayRead(transaction, replica.collectionId("Note"), docId)).isTrue();
      assertThat(recipient.mayRead(transaction, "unknown", docId)).isFalse();
    }
  }
}
