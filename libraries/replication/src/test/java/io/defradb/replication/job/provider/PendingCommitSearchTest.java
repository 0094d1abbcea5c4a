package io.defradb.replication.job.provider;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.MergeOutcome;
import io.defradb.db.Transaction;
import io.defradb.db.log.Origin;
import io.defradb.db.merge.MergeQueue;
import io.defradb.db.merge.MergeRequest;
import io.defradb.db.merge.PolicyMerges;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PendingCommitSearchTest {
  private static final String SDL = "type User { name: String }";

  private final MemoryHosts hosts = new MemoryHosts(1);
  private final NetworkHost reader = hosts.host("reader");
  private final NetworkHost holder = hosts.host("holder");
  private final NetworkHost sender = hosts.host("sender");
  private final Replica there = new Replica(SDL, WriteRandom.of(new Random(1)), null);
  private final Replica here = new Replica(SDL, WriteRandom.of(new Random(1)), null);
  private final RecordedProviders providers = new RecordedProviders();
  private Instant now = Instant.EPOCH;
  private final MergeQueue merges =
      PolicyMerges.queue(here.database(), Runnable::run, () -> now, 10);
  private final PendingCommitSearch search =
      new PendingCommitSearch(here.database(), merges, providers, reader, () -> now);
  private Cid parent;
  private Cid commit;

  @BeforeEach
  void receiveACommitWithoutItsParent() {
    DocId docId = there.create("User", "{\"name\":\"x\"}", EncryptionChoice.NONE);
    parent = head(docId);
    there.update("User", docId, "{\"name\":\"y\"}");
    commit = head(docId);
    receive(docId, List.of(commit));
  }

  /** Receives the last of the commits without what is below the first. */
  private void receive(DocId docId, List<Cid> commits) {
    var request =
        new MergeRequest(
            here.collectionId("User"),
            docId,
            commits.get(commits.size() - 1),
            sender.id().toString(),
            commits.stream().collect(Collectors.toMap(cid -> cid, there::raw)),
            Map.of(),
            Principal.ANONYMOUS,
            null);
    assertThat(merges.submit(request).join()).isInstanceOf(MergeOutcome.MissingBlocks.class);
  }

  private Cid head(DocId docId) {
    try (Transaction transaction = there.database().begin(true)) {
      return transaction.commits().heads(docId).orElseThrow().composite().get(0);
    }
  }

  private void search() {
    search.search();
    hosts.network().schedule().runFor(Duration.ofSeconds(1));
  }

  @Test
  void givenAProviderOfTheParent_whenThePresentPeersHadTime_thenItIsConnected() {
    providers.put(parent, MemoryHosts.addresses(holder));
    search();
    assertThat(reader.connections()).isEmpty();
    now = now.plusSeconds(30);
    search();
    assertThat(reader.connections())
        .extracting(Connection::remotePeer)
        .containsExactly(holder.id());
  }

  @Test
  void givenAProviderOfTheCommit_thenItIsConnected() {
    providers.put(commit, MemoryHosts.addresses(holder));
    now = now.plusSeconds(30);
    search();
    assertThat(reader.connections())
        .extracting(Connection::remotePeer)
        .containsExactly(holder.id());
  }

  @Test
  void givenAPartOfAHistory_whenAPeerProvidesWhatIsMissingBelow_thenItIsConnected() {
    DocId docId = there.create("User", "{\"name\":\"long\"}", EncryptionChoice.NONE);
    Cid missing = head(docId);
    List<Cid> received = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      there.update("User", docId, "{\"name\":\"" + i + "\"}");
      received.add(head(docId));
    }
    receive(docId, received);
    providers.put(missing, MemoryHosts.addresses(holder));
    now = now.plusSeconds(30);
    search();
    assertThat(reader.connections())
        .extracting(Connection::remotePeer)
        .containsExactly(holder.id());
  }

  @Test
  void givenAMalformedBlockBelow_thenAProviderOfTheCommitIsConnected() {
    try (Transaction transaction = here.database().begin(Origin.LOCAL)) {
      transaction.merger().keep(parent, Bytes.utf8("malformed"));
      transaction.commit();
    }
    providers.put(commit, MemoryHosts.addresses(holder));
    now = now.plusSeconds(30);
    search();
    assertThat(reader.connections())
        .extracting(Connection::remotePeer)
        .containsExactly(holder.id());
  }
}
