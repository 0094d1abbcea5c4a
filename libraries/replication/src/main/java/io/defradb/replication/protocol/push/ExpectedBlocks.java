package io.defradb.replication.protocol.push;

import io.defradb.libp2p.protocol.bitswap.BlockSession;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Speeds up fetching a commit's history from a peer by downloading, in parallel, the ancestor
 * blocks whose CIDs are already known. Discovering them one by one would take a round trip for each
 * commit of a long history. Blocks that do not arrive or exceed the memory limit are omitted.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure concerns a single block
final class ExpectedBlocks {
  private static final Duration BLOCK_LIMIT = Duration.ofSeconds(10);
  private static final int UNDER_WAY_MAX = 256;

  private final BlockSession session;
  private final FetchMemoryBudget budget;
  private final Queue<Cid> waiting;
  private final List<Bytes> blocks = new ArrayList<>();
  private final CompletableFuture<List<Bytes>> answer = new CompletableFuture<>();
  private long bytes;
  private int underWay;

  ExpectedBlocks(BlockSession session, FetchMemoryBudget budget, Collection<Cid> cids) {
    this.budget = budget;
    this.session = session;
    this.waiting = new ArrayDeque<>(cids);
  }

  /** Fetches the blocks. Never fails. */
  CompletionStage<List<Bytes>> fetch() {
    fetchMore();
    return answer;
  }

  private void fetchMore() {
    List<Cid> next = new ArrayList<>();
    boolean isDone;
    synchronized (this) {
      while (underWay < UNDER_WAY_MAX && !waiting.isEmpty()) {
        next.add(waiting.remove());
        underWay++;
      }
      isDone = underWay == 0;
    }
    if (isDone && answer.complete(blocks)) {
      budget.hold(-bytes);
    }
    for (Cid cid : next) {
      session.fetch(cid, BLOCK_LIMIT).whenComplete((block, failure) -> arrived(block));
    }
  }

  private void arrived(Bytes block) {
    synchronized (this) {
      underWay--;
      if (budget.isFull(bytes)) {
        waiting.clear();
      } else if (block != null) {
        blocks.add(block);
        bytes += FetchMemoryBudget.weight(block);
        budget.hold(FetchMemoryBudget.weight(block));
      }
    }
    fetchMore();
  }
}
