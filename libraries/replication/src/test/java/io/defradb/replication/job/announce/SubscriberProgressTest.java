package io.defradb.replication.job.announce;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SubscriberProgressTest {
  private final Replica replica =
      new Replica("type User { name: String }", WriteRandom.of(new Random(1)), null);

  private static PeerId peer(int number) {
    return PeerId.of(MemoryHosts.key("peer" + number).publicKey());
  }

  private SubscriberProgress read(int peer) {
    try (Transaction transaction = replica.database().begin(true)) {
      return SubscriberProgress.read(transaction, peer(peer));
    }
  }

  private long create(int count) {
    for (int i = 0; i < count; i++) {
      replica.create("User", "{\"name\":\"n" + i + "\"}", EncryptionChoice.NONE);
    }
    try (Transaction transaction = replica.database().begin(true)) {
      return transaction.log().newestSeq();
    }
  }

  @Test
  void givenStoredProgress_whenTheNodeRestarts_thenItIsTheSame() {
    create(5);
    var progress = new SubscriberProgress(3, Set.of("a", "b"));
    progress.write(replica.database(), peer(1));
    replica.restart();
    assertThat(read(1)).isEqualTo(progress);
  }

  @Test
  void givenAnUnknownSubscriber_whenRead_thenItBeginsWithTheNextChange() {
    long newest = create(5);
    assertThat(read(1)).isEqualTo(new SubscriberProgress(newest, Set.of()));
  }

  @Test
  void givenAnOlderBackup_whenRead_thenProgressBeyondTheLogIsIgnored() {
    long newest = create(5);
    new SubscriberProgress(newest + 1, Set.of("a")).write(replica.database(), peer(1));
    assertThat(read(1)).isEqualTo(new SubscriberProgress(newest, Set.of()));
  }

  @Test
  void givenTooManySubscribers_whenAnotherOneIsStored_thenTheOldestIsRemoved() {
    long newest = create(5);
    new SubscriberProgress(1, Set.of()).write(replica.database(), peer(0));
    for (int i = 1; i <= SubscriberProgress.PEERS_MAX; i++) {
      new SubscriberProgress(2, Set.of()).write(replica.database(), peer(i));
    }
    assertThat(read(0).seq()).isEqualTo(newest);
    assertThat(read(1).seq()).isEqualTo(2);
  }
}
