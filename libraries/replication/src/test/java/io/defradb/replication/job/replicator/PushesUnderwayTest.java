package io.defradb.replication.job.replicator;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.Database;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.check.Transit.Stage;
import io.defradb.replication.testing.MemoryNode;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PushesUnderwayTest {
  private static final PeerId HUB = PeerId.of(MemoryHosts.key("hub").publicKey());
  private static final PeerId OTHER_HUB = PeerId.of(MemoryHosts.key("other hub").publicKey());

  private final MemoryNode node =
      new MemoryNode(new MemoryHosts(7), "a", "type User { name: String }");
  private final Database database = node.replica().database();
  private final CollectionVersion users =
      database.read(it -> it.catalog().activeByName("User").orElseThrow());

  private Stage stage(PeerId peer, DocId docId) {
    return database.read(
        it -> new PushesUnderway(it, peer, users, Sharing.UNFILTERED).of(docId, 1));
  }

  @Test
  void givenADocumentThatItsHubRejects_whenAnotherHubIsCompared_thenItIsNotUnderway() {
    DocId rejected = node.replica().create("User", "{\"name\":\"a\"}", EncryptionChoice.NONE);
    DocId unsent = node.replica().create("User", "{\"name\":\"b\"}", EncryptionChoice.NONE);
    var store = new ReplicatorStore(database);
    ReplicatorState state =
        ReplicatorChanges.withAdded(
            ReplicatorState.empty(Instant.EPOCH, 0),
            new PeerAddresses(HUB, List.of()),
            Set.of(users.collectionId()),
            List.of());
    store.change(HUB, any -> state, Set.of(), Set.of());
    store.noteRejected(HUB, Set.of(rejected.text()), Set.of());

    assertThat(stage(OTHER_HUB, rejected)).isEqualTo(Stage.STUCK);
    assertThat(stage(OTHER_HUB, unsent)).isEqualTo(Stage.UNDERWAY);
  }
}
