package io.defradb.replication.access;

import io.defradb.acp.DocumentAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.crdt.Delta;
import io.defradb.dag.BlockCodec;
import io.defradb.db.CommitAccess;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.bitswap.BlockSource;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentSources;
import io.defradb.replication.replicator.ReplicatorTargets;
import io.defradb.replication.scope.Scopes;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Serves stored commit blocks to peers, and withholds those of documents that the requesting peer
 * may not read. Encryption keys are not served, as they are stored separately. Commits of protected
 * documents are served only to peers whose identity may read them, to their {@link
 * DocumentSources}, and to trusted replicator targets, which may read what is pushed to them. A
 * peer's identity is requested only when a decision needs it. Without any policies or enforced
 * {@link Scopes}, no block is checked.
 */
public final class AccessCheckedBlocks implements BlockSource {
  private final Database database;
  private final Scopes scopes;
  private final PeerIdentities identities;
  private final Executor workers;
  private volatile Policies policies = new Policies(-1, false);

  /** Records whether any collection has a policy, in the catalog of the given generation. */
  private record Policies(long generation, boolean exist) {}

  /** The result of a read; {@code null} if the peer's identity is required. */
  private record ReadResult(@Nullable List<Optional<Bytes>> blocks) {}

  public AccessCheckedBlocks(
      Database database, Scopes scopes, PeerIdentities identities, Executor workers) {
    this.scopes = scopes;
    this.database = database;
    this.identities = identities;
    this.workers = workers;
  }

  @Override
  public CompletionStage<List<Optional<Bytes>>> read(PeerId peer, List<Cid> cids, int bytesMax) {
    return CompletableFuture.supplyAsync(() -> readBlocks(peer, null, cids, bytesMax), workers)
        .thenCompose(
            result ->
                result.blocks == null
                    ? identities
                        .of(peer)
                        .thenApplyAsync(
                            principal -> requireBlocks(readBlocks(peer, principal, cids, bytesMax)),
                            workers)
                    : CompletableFuture.completedFuture(result.blocks));
  }

  private static List<Optional<Bytes>> requireBlocks(ReadResult result) {
    if (result.blocks == null) {
      throw new IllegalStateException("a read with a known identity returned no blocks");
    }
    return result.blocks;
  }

  private ReadResult readBlocks(
      PeerId peer, @Nullable Principal principal, List<Cid> cids, int bytesMax) {
    List<Optional<Bytes>> blocks = new ArrayList<>();
    int bytes = 0;
    try (Transaction transaction = database.begin(true)) {
      boolean isGuarded = hasPolicies(transaction) && !scopes.sharesRights(peer);
      SharedBlocks shared =
          scopes.isEnforced() ? new SharedBlocks(transaction, scopes, peer) : null;
      for (Cid cid : cids) {
        Bytes block = transaction.commits().raw(cid);
        if (block != null) {
          Verdict verdict = shared == null ? Verdict.YES : shared.decide(cid, principal);
          if (verdict == Verdict.YES && isGuarded) {
            verdict = decide(transaction, peer, principal, block);
          }
          if (verdict == Verdict.IDENTITY_REQUIRED) {
            return new ReadResult(null);
          }
          block = verdict == Verdict.YES ? block : null;
        }
        blocks.add(Optional.ofNullable(block));
        bytes += block == null ? 0 : block.length();
        if (bytes >= bytesMax) {
          break;
        }
      }
    }
    return new ReadResult(blocks);
  }

  private boolean hasPolicies(Transaction transaction) {
    long generation = transaction.catalog().generation();
    Policies last = policies;
    if (last.generation != generation) {
      boolean exist =
          transaction.catalog().all().stream().anyMatch(version -> version.policy() != null);
      last = new Policies(generation, exist);
      policies = last;
    }
    return last.exist;
  }

  private static Verdict decide(
      Transaction transaction, PeerId peer, @Nullable Principal principal, Bytes block) {
    if (!BlockCodec.isCommit(block.unsafeArray())) {
      return Verdict.YES; // a signature
    }
    Delta delta = BlockCodec.decode(block.unsafeArray()).delta();
    CollectionVersion collection =
        transaction.catalog().byVersionId(delta.schemaVersionId()).orElse(null);
    if (collection == null) {
      return Verdict.NO;
    }
    DocId docId = CommitAccess.docId(delta);
    if (docId == null
        || collection.policy() == null
        || ReplicatorTargets.areTrusted(transaction, peer, collection.collectionId(), docId)
        || isAllowed(transaction, Principal.ANONYMOUS, collection, docId)
        || DocumentSources.contains(transaction.local(), peer, collection.collectionId(), docId)) {
      return Verdict.YES;
    }
    if (principal == null) {
      return Verdict.IDENTITY_REQUIRED;
    }
    return isAllowed(transaction, principal, collection, docId) ? Verdict.YES : Verdict.NO;
  }

  private static boolean isAllowed(
      Transaction transaction, Principal principal, CollectionVersion collection, DocId docId) {
    return transaction.access().isAllowed(principal, Permission.READ, collection, docId);
  }
}
