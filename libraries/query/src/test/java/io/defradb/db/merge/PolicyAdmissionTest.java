package io.defradb.db.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.DocumentAccess.Relationship;
import io.defradb.acp.Principal;
import io.defradb.crdt.Delta;
import io.defradb.crypto.KeyType;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.db.CommitAccess;
import io.defradb.db.CommitAdmission;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.MergeOutcome;
import io.defradb.db.MergeOutcome.Refusal;
import io.defradb.db.OfferedCommit;
import io.defradb.db.OfferedCommits;
import io.defradb.db.Transaction;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.identity.Identity;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.memory.MemoryStore;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Commits of other nodes to documents that are registered on this node. */
class PolicyAdmissionTest {
  private static final String SDL =
      "type Note @policy(id: \"POLICY\", resource: \"note\") { text: String }"
          + " type Log @branchable @policy(id: \"POLICY\", resource: \"note\") { text: String }"
          + " type Open @branchable { text: String }";
  private static final Principal ANN = new Principal(identity(1).did());
  private static final Replica.Protection PROTECTION =
      new Replica.Protection(
          ANN,
          "{\"name\":\"p\",\"resources\":{\"note\":{\"permissions\":{\"read\":{\"expr\":\"owner +"
              + " reader\"},\"update\":{\"expr\":\"owner +"
              + " editor\"},\"delete\":{\"expr\":\"owner\"}},"
              + "\"relations\":{\"owner\":{\"types\":[\"actor\"]},\"reader\":{\"types\":[\"actor\"]},"
              + "\"editor\":{\"types\":[\"actor\"]}}}}}");

  private final Identity home = identity(2);
  private final Identity bob = identity(3);
  private final Replica node = replica(home);
  private final Replica editor = replica(bob);
  private final DocId docId = node.create(ANN, "Note", text("0"), EncryptionChoice.NONE);
  private final MergeQueue queue =
      PolicyMerges.queue(node.database(), Runnable::run, InstantSource.system(), 10, home.did());

  private static Identity identity(long seed) {
    return Identity.generate(KeyType.ED25519, new Random(seed));
  }

  private static Replica replica(@Nullable Identity signer) {
    return new Replica(
        new MemoryStore(),
        SDL,
        WriteRandom.of(new Random(5)),
        signer == null ? null : signer.privateKey(),
        InstantSource.system(),
        PROTECTION);
  }

  private static String text(String text) {
    return "{\"text\":\"" + text + "\"}";
  }

  private void relate(Identity actor, String relation) {
    node.relate(ANN, "Note", new Relationship(docId.text(), relation, actor.did()));
  }

  private static Cid tip(Replica replica) {
    return replica.tips().keySet().iterator().next();
  }

  /** Transfers a copy of the document with its commits. */
  private static void copy(Replica from, Replica to) {
    from.tips().keySet().forEach(tip -> to.merge("Note", tip, from.below(tip)));
  }

  private MergeOutcome bring(Replica from, Principal peer) {
    Cid tip = tip(from);
    return queue
        .submit(
            new MergeRequest(
                node.collectionId("Note"),
                docId,
                tip,
                "peer",
                from.below(tip),
                Map.of(),
                peer,
                null))
        .join();
  }

  private String text() {
    return node.state().get("Note").iterator().next().get("text").asText();
  }

  private void assertRefused(MergeOutcome outcome, Cid cid, @Nullable String signer) {
    assertThat(((MergeOutcome.Refused) outcome).refusals())
        .containsExactly(new Refusal(cid, docId, signer));
  }

  @Test
  void givenAStranger_whenItChangesTheDocument_thenItsCommitIsRefusedAndNamesIt() {
    copy(node, editor);
    editor.update("Note", docId, text("stranger"));
    assertRefused(bring(editor, Principal.ANONYMOUS), tip(editor), bob.did());
    assertThat(text()).isEqualTo("0");
    assertThat(node.raw(tip(editor))).isNull();
  }

  @Test
  void givenAReader_whenItChangesTheDocument_thenItIsRefused() {
    relate(bob, "reader");
    copy(node, editor);
    editor.update("Note", docId, text("reader"));
    assertRefused(bring(editor, Principal.ANONYMOUS), tip(editor), bob.did());
  }

  @Test
  void givenAnEditor_whenItChangesAndDeletes_thenOnlyTheChangeIsApplied() {
    relate(bob, "editor");
    copy(node, editor);
    editor.update("Note", docId, text("editor"));
    editor.delete("Note", docId);
    assertRefused(bring(editor, Principal.ANONYMOUS), tip(editor), bob.did());
    assertThat(text()).isEqualTo("editor");
    assertThat(node.state().get("Note").iterator().next().get("_deleted").asBoolean()).isFalse();
  }

  @Test
  void givenAnUnsignedCommit_whenBrought_thenThePeersRightsCount() {
    Replica plain = replica(null);
    copy(node, plain);
    plain.update("Note", docId, text("plain"));
    assertRefused(bring(plain, Principal.ANONYMOUS), tip(plain), null);
    assertRefused(bring(plain, new Principal(bob.did())), tip(plain), null);
    relate(bob, "editor");
    assertThat(bring(plain, new Principal(bob.did()))).isInstanceOf(MergeOutcome.Applied.class);
    assertThat(text()).isEqualTo("plain");
  }

  /** Otherwise anyone with write access to an editor's node could write here. */
  @Test
  void givenAStrangersCommit_whenAnEditorBringsIt_thenItIsRefusedAnyway() {
    Identity eve = identity(4);
    Replica stranger = replica(eve);
    relate(bob, "editor");
    copy(node, stranger);
    stranger.update("Note", docId, text("eve"));
    Cid bad = tip(stranger);
    copy(stranger, editor);
    editor.update("Note", docId, text("editor"));
    assertRefused(bring(editor, new Principal(bob.did())), bad, eve.did());
    assertThat(text()).isEqualTo("0");
  }

  /**
   * The store was restored from an older backup, and the editor had lost the permission meanwhile.
   */
  @Test
  void givenAFormerEditor_whenItsChangesComeBackBelowOnesOfThisNode_thenTheyAreApplied() {
    relate(bob, "editor");
    copy(node, editor);
    editor.update("Note", docId, text("editor"));
    for (int i = 0; i < 600; i++) {
      editor.update("Note", docId, text("editor " + i));
    }
    bring(editor, Principal.ANONYMOUS);
    node.update(ANN, "Note", docId, text("after it"));
    Replica other = replica(bob);
    copy(node, other);

    Replica older = replica(home);
    assertThat(older.create(ANN, "Note", text("0"), EncryptionChoice.NONE)).isEqualTo(docId);
    var merges =
        PolicyMerges.queue(older.database(), Runnable::run, InstantSource.system(), 10, home.did());
    other.update("Note", docId, text("no editor any more"));
    Cid tip = tip(other);
    MergeOutcome outcome =
        merges
            .submit(
                new MergeRequest(older.collectionId("Note"), docId, tip, "peer", other.below(tip)))
            .join();
    assertRefused(outcome, tip, bob.did());
    assertThat(older.state().get("Note")).isEqualTo(node.state().get("Note"));
  }

  @Test
  void givenTwoHeadsBelowOneCommit_whenOneIsRefused_thenTheOtherIsApplied() {
    Identity eve = identity(4);
    Replica stranger = replica(eve);
    relate(bob, "editor");
    copy(node, stranger);
    copy(node, editor);
    editor.update("Note", docId, text("editor"));
    Cid good = tip(editor);
    stranger.update("Note", docId, text("stranger"));
    stranger.update("Note", docId, text("strangers are many"));
    copy(stranger, editor);
    editor.update("Note", docId, text("on both"));
    MergeOutcome outcome = bring(editor, Principal.ANONYMOUS);
    assertThat(((MergeOutcome.Refused) outcome).refusals())
        .extracting(Refusal::signer)
        .containsExactly(eve.did(), eve.did());
    assertThat(List.copyOf(node.tips().keySet())).isEqualTo(List.of(good));
  }

  /** The chain of a collection links to the commits of all its documents. */
  @Test
  void givenACollectionsChain_whenOneChangeBelowIsRefused_thenOtherDocumentsCome() {
    DocId own = node.create(ANN, "Log", text("0"), EncryptionChoice.NONE);
    node.tips().forEach((tip, collection) -> editor.merge(collection, tip, node.below(tip)));
    editor.update("Log", own, text("stranger"));
    for (int i = 0; i < 3; i++) {
      editor.create("Log", text("new " + i), EncryptionChoice.NONE);
    }
    Cid chain;
    try (Transaction transaction = editor.database().begin(true)) {
      CollectionVersion log = Replica.version(transaction, "Log");
      chain = transaction.commits().collectionHeads(log).get(0);
    }
    var request =
        new MergeRequest(node.collectionId("Log"), null, chain, "peer", editor.below(chain));
    var outcome = (MergeOutcome.Refused) queue.submit(request).join();
    assertThat(outcome.refusals()).extracting(Refusal::docId).containsExactly(own);
    assertThat(node.state().get("Log"))
        .extracting(document -> document.get("text").asText())
        .containsExactlyInAnyOrder("0", "new 0", "new 1", "new 2");
    assertThat(node.raw(chain)).isNull();
  }

  /** Public documents need no identity check. */
  @Test
  void givenACollectionWithoutPolicy_whenMerged_thenNobodysRightsAreLookedAt() {
    editor.create("Open", text("open"), EncryptionChoice.NONE);
    try (Transaction transaction = node.database().begin(false)) {
      for (Cid tip : editor.tips().keySet()) {
        MergeOutcome outcome =
            transaction
                .merger()
                .merge(
                    Replica.version(transaction, "Open"),
                    tip,
                    editor.below(tip),
                    10,
                    new CommitAdmission() {
                      @Override
                      public boolean isAuthorized(OfferedCommit commit) {
                        throw new AssertionError("asked for " + commit.block());
                      }

                      @Override
                      public boolean isOwn(OfferedCommit commit) {
                        throw new AssertionError("asked for " + commit.signer());
                      }

                      @Override
                      public void requireStorable(OfferedCommits commits) {}

                      @Override
                      public void requireApplicable(OfferedCommits commits) {}
                    });
        assertThat(outcome).isInstanceOf(MergeOutcome.Applied.class);
      }
    }
  }

  @Test
  void givenADocumentOfNobody_whenAStrangerChangesIt_thenItIsApplied() {
    DocId open = node.create("Note", text("open"), EncryptionChoice.NONE);
    copy(node, editor);
    editor.update("Note", open, text("changed"));
    for (Cid tip : editor.tips().keySet()) {
      queue
          .submit(new MergeRequest(node.collectionId("Note"), null, tip, "peer", editor.below(tip)))
          .join();
    }
    assertThat(node.state()).isEqualTo(editor.state());
  }

  @Test
  void givenAnOwnerWhoFetchesItsDocument_whenStrangersSignedIt_thenItIsApplied() {
    copy(node, editor);
    editor.update("Note", docId, text("elsewhere"));
    assertThat(bring(editor, Principal.NODE)).isInstanceOf(MergeOutcome.Applied.class);
    assertThat(text()).isEqualTo("elsewhere");
  }

  /** A peer that knows the DocID can store the document in a collection that everyone may read. */
  @Test
  void givenAnOpenCollectionThatWasInformedOfADocument_whenItIsCreated_thenOnlyItsReadersSeeIt() {
    DocId made = editor.create("Note", text("secret"), EncryptionChoice.NONE);
    String open = node.collectionId("Open");
    var delta = new Delta.Composite(made, 1, open, Delta.Composite.ACTIVE);
    byte[] stray = BlockCodec.encode(new Block(delta, List.of(), List.of(), null, null));
    Cid cid = BlockCodec.cid(stray);
    node.merge("Open", cid, Map.of(cid, Bytes.wrap(stray)));

    assertThat(node.create(ANN, "Note", text("secret"), EncryptionChoice.NONE)).isEqualTo(made);

    try (Transaction transaction = node.database().begin(true)) {
      assertThat(transaction.commits().collectionOf(made)).contains(node.collectionId("Note"));
      assertThat(new CommitAccess(transaction, ANN).isVisible(made)).isTrue();
      assertThat(new CommitAccess(transaction, Principal.ANONYMOUS).isVisible(made)).isFalse();
    }
  }
}
