package io.defradb.db.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.DocumentAccess.Relationship;
import io.defradb.acp.Principal;
import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.storage.memory.MemoryStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Files created by a stranger. Anyone who knows a protected document's content can create the
 * commit that deletes it, on a node without access control.
 */
class RestoreRightsTest {
  private static final Principal OWNER =
      new Principal("did:key:z6MkhaXgBZDvotDkL5257faiztiGiC2QtKLGpbnnEGta2doK");
  private static final Principal STRANGER =
      new Principal("did:key:z6MkiTBz1ymuepAQ4HEHYSF1H8quG5GLVVQR3djdX3mDooWp");
  private static final String POLICY =
      "{\"name\":\"p\",\"resources\":{\"note\":{\"permissions\":{\"read\":{\"expr\":\"owner\"},"
          + "\"update\":{\"expr\":\"owner + writer\"},\"delete\":{\"expr\":\"owner\"}},"
          + "\"relations\":{\"owner\":{\"types\":[\"actor\"]},"
          + "\"writer\":{\"types\":[\"actor\"]}}}}}";
  private static final String NOTE = "{\"text\":\"known\"}";

  private final Replica node =
      new Replica(
          new MemoryStore(),
          "type Note @policy(id: \"POLICY\", resource: \"note\") { text: String } "
              + "type Open @branchable { n: Int }",
          WriteRandom.of(new Random(1)),
          null,
          InstantSource.system(),
          new Replica.Protection(OWNER, POLICY));
  private final Replica elsewhere =
      new Replica(
          "type Note { text: String } type Open @branchable { n: Int }",
          WriteRandom.of(new Random(2)),
          null);
  private final Map<Cid, Bytes> blocks = new HashMap<>();

  private DocId docId;
  private Cid delete;

  @BeforeEach
  void makeTheDelete() {
    docId = elsewhere.create("Note", NOTE, EncryptionChoice.NONE);
    elsewhere.delete("Note", docId);
    delete = elsewhere.tips().keySet().iterator().next();
    blocks.putAll(elsewhere.below(delete));
  }

  private void restore(Principal principal, String unitOf, List<Cid> heads) throws IOException {
    restore(principal, new HistoryMark.Unit(node.collectionId("Note"), unitOf, heads));
  }

  private void restore(Principal principal, HistoryMark.Unit unit) throws IOException {
    var file = new ByteArrayOutputStream();
    var car = new CarWriter(file);
    car.header(unit.heads());
    for (Map.Entry<Cid, Bytes> block : blocks.entrySet()) {
      car.block(block.getKey(), block.getValue().unsafeArray());
    }
    byte[] mark = unit.encode();
    car.block(BlockCodec.cid(mark), mark);
    new HistoryRestore(new Transactions(), principal, new BackupWarnings(false))
        .read(new ByteArrayInputStream(file.toByteArray()));
  }

  private final class Transactions implements HistoryRestore.Transactions {
    @Override
    public <T> T transact(Function<Transaction, T> work) {
      try (Transaction transaction = node.database().begin(false)) {
        T answer = work.apply(transaction);
        transaction.commit();
        return answer;
      }
    }
  }

  /** The commits claim to belong to the collection's own chain, or to another document. */
  @ParameterizedTest
  @NullSource
  @ValueSource(strings = "bae-00000000-0000-5000-8000-000000000000")
  void givenADeleteUnderAnotherName_whenAStrangerRestoresIt_thenTheDocumentStays(String unitOf) {
    assertThat(node.create(OWNER, "Note", NOTE, EncryptionChoice.NONE)).isEqualTo(docId);
    Set<String> before = node.heads();

    assertThatThrownBy(() -> restore(STRANGER, unitOf, List.of(delete)))
        .isInstanceOf(DefraException.class);

    assertThat(node.heads()).isEqualTo(before);
  }

  @Test
  void givenADeleteBelowACommitOfAnOpenCollection_whenAStrangerRestoresIt_thenTheDocumentStays() {
    node.create(OWNER, "Note", NOTE, EncryptionChoice.NONE);
    Set<String> before = node.heads();
    String open = node.collectionId("Open");
    var delta = new Delta.Collection(1, open);
    byte[] commit =
        BlockCodec.encode(
            new Block(delta, List.of(), List.of(new DagLink("", delete)), null, null));
    Cid head = BlockCodec.cid(commit);
    blocks.put(head, Bytes.wrap(commit));

    assertThatThrownBy(() -> restore(STRANGER, new HistoryMark.Unit(open, null, List.of(head))))
        .hasMessageStartingWith("not authorized to restore");

    assertThat(node.heads()).isEqualTo(before);
  }

  @Test
  void givenWhoMayOnlyUpdate_whenADeleteIsRestored_thenOnlyTheOwnersIsApplied() throws Exception {
    node.create(OWNER, "Note", NOTE, EncryptionChoice.NONE);
    node.relate(OWNER, "Note", new Relationship(docId.text(), "writer", STRANGER.did()));

    assertThatThrownBy(() -> restore(STRANGER, docId.text(), List.of(delete)))
        .hasMessageStartingWith("not authorized to restore a document");
    restore(OWNER, docId.text(), List.of(delete));

    assertThat(node.heads()).isEqualTo(elsewhere.heads());
  }

  @Test
  void givenAUnitWithoutCommits_whenAStrangerRestoresIt_thenItsDocumentIsNotTheStrangers() {
    assertThatThrownBy(() -> restore(STRANGER, docId.text(), List.of()))
        .hasMessageContaining("a document without commits");

    assertThat(node.create(OWNER, "Note", NOTE, EncryptionChoice.NONE)).isEqualTo(docId);
  }
}
