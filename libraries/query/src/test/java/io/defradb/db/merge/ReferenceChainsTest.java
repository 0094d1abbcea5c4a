package io.defradb.db.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.audit.StoreAudit;
import io.defradb.db.write.WriteRandom;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Chains of branchable collections as the reference creates them if there are twenty or more: a
 * commit of the second collection also links to the heads of the twentieth.
 */
class ReferenceChainsTest {
  private static final String SDL =
      "type Second @branchable { n: Int } type Twentieth @branchable { n: Int }";
  private static final String MORE_FIELDS =
      "[{\"op\":\"add\",\"path\":\"/Twentieth/Fields/-\","
          + "\"value\":{\"Name\":\"more\",\"Kind\":\"String\"}}]";

  private final Replica writer = new Replica(SDL, WriteRandom.of(new Random(1)), null);
  private final Replica reader = new Replica(SDL, WriteRandom.of(new Random(2)), null);
  private final Map<Cid, Bytes> blocks = new HashMap<>();

  private static Cid head(Replica replica, String collection) {
    try (Transaction transaction = replica.database().begin(true)) {
      return transaction.commits().collectionHeads(Replica.version(transaction, collection)).get(0);
    }
  }

  private Block written(Cid cid) {
    return BlockCodec.decode(writer.raw(cid).toArray());
  }

  /** Returns the newest commit of the second collection as the reference would have created it. */
  private Cid madeByReference() {
    Cid newest = head(writer, "Second");
    Cid other = head(writer, "Twentieth");
    blocks.putAll(writer.below(newest));
    blocks.putAll(writer.below(other));
    List<Cid> heads = new ArrayList<>(written(newest).heads());
    heads.add(other);
    Collections.sort(heads);
    long height = 1;
    for (Cid head : heads) {
      height = Math.max(height, written(head).delta().priority() + 1);
    }
    var delta = new Delta.Collection(height, written(newest).delta().schemaVersionId());
    byte[] commit = BlockCodec.encode(new Block(delta, heads, written(newest).links(), null, null));
    blocks.put(BlockCodec.cid(commit), Bytes.wrap(commit));
    return BlockCodec.cid(commit);
  }

  @Test
  void givenACommitThatFollowsAnotherCollections_whenMerged_thenEachCollectionHasItsOwn() {
    writer.create("Second", "{\"n\":1}", EncryptionChoice.NONE);
    writer.create("Twentieth", "{\"n\":20}", EncryptionChoice.NONE);
    writer.create("Second", "{\"n\":2}", EncryptionChoice.NONE);
    Cid commit = madeByReference();

    reader.merge("Second", commit, blocks);

    assertThat(reader.state()).isEqualTo(writer.state());
    assertThat(head(reader, "Second")).isEqualTo(commit);
    assertThat(head(reader, "Twentieth")).isEqualTo(head(writer, "Twentieth"));
    StoreAudit.run(reader.store(), reader.database());
    try (Transaction transaction = reader.database().begin(true)) {
      var past =
          transaction
              .documents(Principal.ANONYMOUS)
              .asOf(Replica.version(transaction, "Second"), commit, false, bytes -> {});
      assertThat(past).hasSize(2);
    }
  }

  @Test
  void givenTheOtherCollectionAtAVersionThatIsNotHere_whenMerged_thenItsDocumentGetsTheChange() {
    DocId docId = writer.create("Twentieth", "{\"n\":20}", EncryptionChoice.NONE);
    Cid created = head(writer, "Twentieth");
    reader.merge("Twentieth", created, writer.below(created));
    try (Transaction transaction = writer.database().begin(false)) {
      new CollectionEditor().patchSchemas(transaction, MORE_FIELDS, null, true);
      transaction.commit();
    }
    writer.update("Twentieth", docId, "{\"n\":21}");
    writer.create("Second", "{\"n\":2}", EncryptionChoice.NONE);

    reader.merge("Second", madeByReference(), blocks);

    assertThat(reader.state().get("Second")).isEqualTo(writer.state().get("Second"));
    assertThat(reader.state().get("Twentieth").iterator().next().get("n").asInt()).isEqualTo(21);
    assertThat(head(reader, "Twentieth")).isEqualTo(head(writer, "Twentieth"));
  }
}
