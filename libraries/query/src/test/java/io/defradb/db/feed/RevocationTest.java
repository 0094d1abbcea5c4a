package io.defradb.db.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.DocumentAccess;
import io.defradb.acp.DocumentRights;
import io.defradb.acp.Principal;
import io.defradb.acp.RelationshipState;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.memory.MemoryStore;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An entry is a revocation for exactly the principals that it takes the right to read from. */
class RevocationTest {
  private static final Principal OWNER =
      new Principal("did:key:z6MkhaXgBZDvotDkL5257faiztiGiC2QtKLGpbnnEGta2doK");
  private static final Principal READER =
      new Principal("did:key:z6MkiTBz1ymuepAQ4HEHYSF1H8quG5GLVVQR3djdX3mDooWp");
  private static final String POLICY =
      """
      {"name": "p", "resources": {"note": {
        "permissions": {"read": {"expr": "owner + (reader - blocked)"}, "update": {"expr": "owner"},
          "delete": {"expr": "owner"}},
        "relations": {"owner": {"types": ["actor"]}, "reader": {"types": ["actor"]},
          "blocked": {"types": ["actor"]}, "tag": {"types": ["actor"]}}}}}
      """;

  private final Replica node =
      new Replica(
          new MemoryStore(),
          "type Note @policy(id: \"POLICY\", resource: \"note\") { text: String }",
          WriteRandom.of(new Random(1)),
          null,
          InstantSource.system(),
          new Replica.Protection(OWNER, POLICY));

  /** Each step adds or removes a relationship of the reader, or of everyone with {@code *}. */
  @ParameterizedTest
  @CsvSource({
    "+reader,false,false",
    "+reader -reader,true,false",
    "+tag -tag,false,false",
    "+tag* -tag*,false,false",
    "+blocked,false,false",
    "+blocked -blocked,false,false",
    "+reader +blocked,true,false",
    "+reader +blocked*,true,false",
    "+reader* +reader -reader,false,false",
    "+reader* -reader*,true,true",
    "+blocked +reader* -reader*,false,true"
  })
  void givenALocalOrReceivedChange_thenOnlyALostRightToReadIsARevocation(
      String steps, boolean isReaderRevoked, boolean isAnonymousRevoked) {
    DocId local = node.create(OWNER, "Note", "{\"text\":\"a\"}", EncryptionChoice.NONE);
    DocId received = node.create(OWNER, "Note", "{\"text\":\"b\"}", EncryptionChoice.NONE);
    Map<DocumentRights.Key, RelationshipState> relationships = new TreeMap<>();
    List<LogEntry> last = List.of();

    for (String step : steps.split(" ", -1)) {
      boolean isGrant = step.startsWith("+");
      var key =
          new DocumentRights.Key(
              step.substring(1).replace("*", ""), step.endsWith("*") ? "*" : READER.did());
      if (isGrant) {
        relationships.put(key, new RelationshipState(new TreeMap<>(), true));
      } else {
        relationships.remove(key);
      }
      last = List.of(change(local, key, isGrant), receive(received, relationships));
    }

    assertThat(last).hasSize(2);
    for (LogEntry entry : last) {
      assertThat(Transitions.isRevocation(entry, READER)).isEqualTo(isReaderRevoked);
      assertThat(Transitions.isRevocation(entry, Principal.ANONYMOUS))
          .isEqualTo(isAnonymousRevoked);
    }
  }

  @Test
  void givenAStoredDocumentWithoutAnOwner_whenItGetsOne_thenEveryoneLosesIt() {
    DocId docId = node.create("Note", "{\"text\":\"a\"}", EncryptionChoice.NONE);

    assertThat(Transitions.isRevocation(receive(docId, Map.of()), READER)).isTrue();
  }

  @Test
  void givenADocumentThatArrivesWithItsOwner_thenNoPrincipalLosesIt() {
    try (Transaction transaction = node.database().begin(false)) {
      CollectionVersion notes = transaction.catalog().requireByName("Note");
      DocId docId =
          transaction
              .writer(Principal.ANONYMOUS)
              .create(notes, Replica.parse(notes, "{\"text\":\"a\"}"), EncryptionChoice.NONE);
      transaction.rights().put(notes, docId, new DocumentRights(OWNER.did(), OWNER.did()), true);
      transaction.commit();
    }

    assertThat(lastEntry().kind()).isEqualTo(LogEntry.Kind.ACCESS);
    assertThat(Transitions.isRevocation(lastEntry(), READER)).isFalse();
  }

  /** Adds or removes a relationship on this node, and returns the last entry of the log. */
  private LogEntry change(DocId docId, DocumentRights.Key key, boolean isGrant) {
    try (Transaction transaction = node.database().begin(false)) {
      CollectionVersion notes = transaction.catalog().requireByName("Note");
      var relationship = new DocumentAccess.Relationship(docId.text(), key.relation(), key.actor());
      if (isGrant) {
        transaction.access().addRelationship(OWNER, notes, relationship);
      } else {
        transaction.access().removeRelationship(OWNER, notes, relationship);
      }
      transaction.commit();
    }
    return lastEntry();
  }

  /** Stores the rights of a document, and returns the last entry of the log. */
  private LogEntry receive(DocId docId, Map<DocumentRights.Key, RelationshipState> relationships) {
    try (Transaction transaction = node.database().begin(false)) {
      var rights = new DocumentRights(OWNER.did(), OWNER.did(), new TreeMap<>(relationships));
      transaction.rights().put(transaction.catalog().requireByName("Note"), docId, rights, true);
      transaction.commit();
    }
    return lastEntry();
  }

  private LogEntry lastEntry() {
    try (Transaction transaction = node.database().begin(true)) {
      return transaction.log().entry(transaction.log().newestSeq()).orElseThrow();
    }
  }
}
