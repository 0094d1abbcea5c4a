package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.subdag.SubDags;
import io.defradb.replication.testing.PeerCalls;
import io.defradb.replication.testing.PeerPair;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.replication.testing.SiteNotes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commits of a protected branchable collection name all its documents. */
class CollectionCommitsTest {
  private static final String SDL =
      "type Note @branchable @policy(id: \"POLICY\", resource: \"note\") { text: String }";

  private final SiteNotes notes = new SiteNotes();
  private final SimulatedNode home = start("home");
  private final SimulatedNode peer = start("peer");

  private SimulatedNode start(String name) {
    var node =
        new SimulatedNode(
            notes.hosts.network(),
            name,
            SDL,
            ProtectedNotes.PROTECTION,
            List.of(),
            false,
            SimulatedNode.Proof.SIGNED,
            name.hashCode());
    node.start();
    return node;
  }

  /** Creates a note, and returns the commit of the collection. */
  private Cid write() {
    home.replica().create(ProtectedNotes.OWNER, "Note", PeerPair.text("a"), EncryptionChoice.NONE);
    try (Transaction transaction = home.replica().database().begin(true)) {
      return transaction
          .commits()
          .collectionHeads(transaction.catalog().requireByName("Note"))
          .get(0);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenAPeerThatKnowsTheCid_whenItRequestsTheBlock_thenOnlyATrustedTargetGetsIt(
      boolean isTrusted) {
    Cid commit = write();
    home.replication().setReplicator(peer.asTarget(isTrusted));
    notes.run(5);

    Bytes response =
        PeerCalls.message(
                notes.hosts.network(),
                peer,
                home,
                SubDags.PARTS_PROTOCOL,
                PeerCalls.partRequest(commit))
            .orElseThrow();

    assertThat(response.length() > Integer.BYTES).isEqualTo(isTrusted);
  }

  @Test
  void givenASubscriber_whenANoteIsWritten_thenTheCommitOfTheCollectionIsNotAnnounced() {
    var sent = new ByteArrayOutputStream();
    home.stop();
    home.copySentBytesTo(sent);
    home.start();
    peer.replication().collections().add(List.of("Note"));
    notes.connect(peer, home);

    Cid commit = write();
    notes.run(10);

    assertThat(sent.toString(StandardCharsets.ISO_8859_1))
        .doesNotContain(new String(commit.toBytes(), StandardCharsets.ISO_8859_1));
  }
}
