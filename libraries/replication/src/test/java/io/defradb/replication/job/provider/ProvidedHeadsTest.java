package io.defradb.replication.job.provider;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.merge.Replica;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.OpenRules;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ProvidedHeadsTest {
  private final Replica replica =
      new Replica("type User { name: String }", WriteRandom.of(new Random(1)), null);
  private final RecordedProviders providers = new RecordedProviders();
  private Duration now = Duration.ZERO;
  private final ProvidedHeads heads =
      new ProvidedHeads(
          replica.database(), () -> OpenRules.DEFAULT, providers, () -> now.toNanos());

  private DocId create(int number) {
    return replica.create("User", "{\"name\":\"u" + number + "\"}", EncryptionChoice.NONE);
  }

  private Cid head(DocId docId) {
    try (Transaction transaction = replica.database().begin(true)) {
      return transaction.commits().heads(docId).orElseThrow().composite().get(0);
    }
  }

  /** Returns what is announced until nothing is due. */
  private List<Cid> announceAll() {
    List<Cid> all = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      heads.announce();
      List<Cid> next = providers.take();
      if (next.isEmpty()) {
        return all;
      }
      all.addAll(next);
    }
    throw new AssertionError("heads are announced without end");
  }

  @Test
  void givenChangedDocuments_thenTheirNewestHeadsAreAnnouncedOnce() {
    DocId one = create(1);
    DocId other = create(2);
    replica.update("User", one, "{\"name\":\"x\"}");
    assertThat(announceAll()).containsExactly(head(one), head(other));
    replica.update("User", other, "{\"name\":\"y\"}");
    assertThat(announceAll()).containsExactly(head(other));
  }

  @Test
  void givenManyDocuments_thenThoseChangedLastAreAnnounced() {
    List<DocId> docIds = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      docIds.add(create(i));
    }
    assertThat(announceAll()).hasSize(256).contains(head(docIds.get(299)), head(docIds.get(44)));
  }

  @Test
  void givenAnAnnouncedHead_whenHoursHavePassed_thenItIsAnnouncedAgain() {
    DocId docId = create(1);
    announceAll();
    now = Duration.ofHours(5);
    assertThat(announceAll()).isEmpty();
    now = Duration.ofHours(7);
    assertThat(announceAll()).containsExactly(head(docId));
  }

  @Test
  void givenEvictedAndCutDocuments_thenOnlyDocumentsWithTheirWholeHistoryAreAnnounced() {
    DocId evicted = create(1);
    DocId cut = create(2);
    DocId whole = create(3);
    replica.update("User", cut, "{\"name\":\"x\"}");
    long oldSeq = replica.storeDatabase().lastSeq();
    replica.update("User", cut, "{\"name\":\"y\"}");
    assertThat(announceAll()).hasSize(3);
    var marker =
        new Eviction(Eviction.State.EVICTED, List.of(head(evicted)), List.of(), 1, 0, true, false);

    replica
        .storeDatabase()
        .remove(removal -> {
          CollectionVersion users = removal.transaction().catalog().requireByName("User");
          removal.evict(users, evicted, marker);
          return removal.cut(users, cut).orElseThrow().remove(List.of(oldSeq), null, false);
        });
    replica.update("User", cut, "{\"name\":\"z\"}");
    now = Duration.ofHours(7);

    assertThat(announceAll()).containsExactly(head(whole));
  }

  @Test
  void givenNoPeers_whenOneArrives_thenTheHeadIsAnnouncedToIt() {
    DocId docId = create(1);
    providers.setPeers(0);
    heads.announce();
    providers.take();
    providers.setPeers(1);
    assertThat(announceAll()).containsExactly(head(docId));
  }
}
