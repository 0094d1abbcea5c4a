package io.defradb.replication.protocol.push;

import io.defradb.acp.Principal;
import io.defradb.db.MergeOutcome;
import io.defradb.db.merge.MergeQueue;
import io.defradb.db.merge.MergeRequest;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.protocol.push.PushLogReceiver.PeerProof;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Submits commits received from peers to the database's merge queue, and retries unsigned commits
 * that access control rejected with the sending peer's proven identity. A peer's identity is
 * requested only if the permission for unsigned commits depends on it. Thread-safe and
 * non-blocking.
 */
record PeerMerges(MergeQueue merges, PeerProof proof, UnauthorizedCommits unauthorized) {

  /**
   * Merges commits like {@link MergeQueue#submit}. Fails with FORBIDDEN if some were rejected
   * because of their signers, after all others were applied.
   */
  CompletionStage<MergeOutcome> submit(MergeRequest request) {
    return merges
        .submit(request)
        .thenCompose(outcome ->
            outcome instanceof MergeOutcome.Refused some && isOpen(some, request)
                ? submitProved(some, request)
                : CompletableFuture.completedFuture(outcome))
        .thenApply(outcome -> {
          if (outcome instanceof MergeOutcome.Refused some) {
            throw unauthorized.note(some.refusals(), request.peerId());
          }
          return outcome;
        });
  }

  private static boolean isOpen(MergeOutcome.Refused some, MergeRequest request) {
    return request.assumedAuthor().equals(Principal.ANONYMOUS)
        && some.refusals().stream().anyMatch(refusal -> refusal.signer() == null);
  }

  private CompletionStage<MergeOutcome> submitProved(
      MergeOutcome.Refused before, MergeRequest request) {
    return proof
        .of(PeerId.parse(request.peerId()))
        .thenCompose(peer ->
            peer.isAnonymous()
                ? CompletableFuture.completedFuture(before)
                : merges.submit(request.broughtBy(peer)));
  }
}
