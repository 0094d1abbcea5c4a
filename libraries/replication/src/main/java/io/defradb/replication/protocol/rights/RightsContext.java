package io.defradb.replication.protocol.rights;

import io.defradb.acp.Principal;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.Origin;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.DocumentSources;
import io.defradb.replication.gate.PeerRights;
import io.defradb.replication.gate.RightsEntry;
import io.defradb.replication.gate.Views;
import io.defradb.replication.gate.reader.KnownRights;
import io.defradb.replication.gate.reader.RightsPage;
import io.defradb.schedule.Scheduler;
import io.defradb.schema.CollectionVersion;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** The resources that all parts of the rights exchange share. */
record RightsContext(
    Host host,
    Database database,
    Views views,
    KnownRights known,
    Scheduler scheduler,
    InstantSource clock,
    Function<PeerId, CompletionStage<Principal>> identities) {

  /**
   * Outside a fleet, records the identity of a peer that passes on the rights of other nodes'
   * documents. Returns the page when it is recorded.
   */
  CompletionStage<RightsPage> identifyRelay(PeerId peer, RightsPage page) {
    if (views.rules().members().sharesRights(peer)
        || page.entries().stream()
            .map(RightsEntry::rights)
            .allMatch(it -> it.isPublic() || it.creator().equals(peer.toString()))) {
      return CompletableFuture.completedFuture(page);
    }
    return identities
        .apply(peer)
        .thenApplyAsync(
            proven -> {
              String did = proven.did();
              if (!proven.isAnonymous()
                  && database.read(it -> DocumentSources.lacksIdentity(it.local(), peer, did))) {
                write(Origin.LOCAL, it -> DocumentSources.addIdentity(it.local(), peer, did));
              }
              return page;
            },
            workers());
  }

  PeerRights rights(Transaction transaction, PeerId peer, CollectionVersion collection) {
    return views.of(transaction, peer).rights(collection);
  }

  /** Returns whether a node decides on owners, and may change the rights of every document. */
  boolean isAuthority(PeerId node) {
    return views.rules().members().isAuthority(node);
  }

  /** Returns the executor for tasks that read or write the store. */
  Executor workers() {
    return scheduler.workers();
  }

  /** Commits the changes of {@code task}, which runs again after a conflict. */
  void write(Origin origin, Consumer<Transaction> task) {
    ConflictRetry.OWN.execute(() -> {
      try (Transaction transaction = database.begin(origin)) {
        task.accept(transaction);
        transaction.commit();
      }
    });
  }
}
