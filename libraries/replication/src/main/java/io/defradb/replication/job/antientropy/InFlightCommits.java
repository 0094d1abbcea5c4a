package io.defradb.replication.job.antientropy;

import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.digest.ChainHeads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Records which commits this node is currently fetching, so that it does not download the same
 * commit from several peers at once. Thread-safe.
 */
final class InFlightCommits {
  /** Commits beyond this number can be fetched from several peers at once. */
  private static final int COMMITS_MAX = 200_000;

  /** The claims by the commits that they fetch. Guarded by itself. */
  private final Map<Cid, Claim> claims = new HashMap<>();

  /** Claims the chains that no other request fetches. Release the claim when they were fetched. */
  Claim claim(List<ChainHeads> chains) {
    var claim = new Claim();
    synchronized (claims) {
      for (ChainHeads chain : chains) {
        List<Claim> fetching =
            chain.heads().stream()
                .filter(claims::containsKey)
                .map(claims::get)
                .filter(other -> other != claim) // a request can name a commit twice
                .toList();
        if (fetching.isEmpty()) {
          claim.own.add(chain);
          if (claims.size() < COMMITS_MAX) {
            chain.heads().forEach(head -> claims.put(head, claim));
          }
        } else {
          claim.others.add(chain);
          claim.awaited.addAll(fetching);
        }
      }
    }
    return claim;
  }

  /** The chains that one request fetches, and those that are already being fetched. */
  final class Claim {
    private final List<ChainHeads> own = new ArrayList<>();
    private final List<ChainHeads> others = new ArrayList<>();
    private final Set<Claim> awaited = new LinkedHashSet<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private Claim() {}

    List<ChainHeads> own() {
      return own;
    }

    /** Returns the chains that other requests are fetching. */
    List<ChainHeads> others() {
      return others;
    }

    /** Completes when the claims of the other requests are released. */
    CompletionStage<Void> othersEnded() {
      return CompletableFuture.allOf(
          awaited.stream().map(claim -> claim.ended).toArray(CompletableFuture[]::new));
    }

    /** Allows other requests to fetch what has not arrived. Idempotent. */
    void release() {
      synchronized (claims) {
        own.forEach(chain -> chain.heads().forEach(head -> claims.remove(head, this)));
      }
      ended.complete(null);
    }
  }
}
