package io.defradb.db.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.DocumentRights;
import io.defradb.acp.Principal;
import io.defradb.acp.RelationshipState;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.storage.memory.MemoryStore;
import java.time.InstantSource;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A revocation that was made on a peer must reach the reader's copy like a local one. */
class ReceivedRevocationTest {
  private static final Principal OWNER =
      new Principal("did:key:z6MkhaXgBZDvotDkL5257faiztiGiC2QtKLGpbnnEGta2doK");
  private static final Principal READER =
      new Principal("did:key:z6MkiTBz1ymuepAQ4HEHYSF1H8quG5GLVVQR3djdX3mDooWp");
  private static final String POLICY =
      """
      {"name": "p", "resources": {"note": {
        "permissions": {"read": {"expr": "owner + reader"}, "update": {"expr": "owner"},
          "delete": {"expr": "owner"}},
        "relations": {"owner": {"types": ["actor"]}, "reader": {"types": ["actor"]}}}}}
      """;

  private final Replica node =
      new Replica(
          new MemoryStore(),
          "type Note @policy(id: \"POLICY\", resource: \"note\") { text: String }",
          WriteRandom.of(new Random(1)),
          null,
          InstantSource.system(),
          new Replica.Protection(OWNER, POLICY));

  @Test
  void givenRightsFromAPeer_whenTheyLackARelationship_thenTheEntryIsARevocationForItsActor() {
    DocId docId = node.create("Note", "{\"text\":\"a\"}", EncryptionChoice.NONE);
    var relationship = new DocumentRights.Key("reader", READER.did());

    LogEntry granted =
        receive(docId, Map.of(relationship, new RelationshipState(new TreeMap<>(), true)));
    LogEntry revoked = receive(docId, Map.of());

    assertThat(Transitions.isRevocation(granted, READER)).isFalse();
    assertThat(Transitions.isRevocation(revoked, READER)).isTrue();
    assertThat(Transitions.isRevocation(revoked, Principal.ANONYMOUS)).isFalse();
  }

  /** Stores the rights of a document, and returns the last entry of the log. */
  private LogEntry receive(DocId docId, Map<DocumentRights.Key, RelationshipState> relationships) {
    try (Transaction transaction = node.database().begin(false)) {
      var rights = new DocumentRights(OWNER.did(), OWNER.did(), new TreeMap<>(relationships));
      transaction.rights().put(transaction.catalog().requireByName("Note"), docId, rights, true);
      transaction.commit();
    }
    try (Transaction transaction = node.database().begin(true)) {
      return transaction.log().entry(transaction.log().newestSeq()).orElseThrow();
    }
  }
}
