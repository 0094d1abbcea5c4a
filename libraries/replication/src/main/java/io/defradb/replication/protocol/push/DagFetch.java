package io.defradb.replication.protocol.push;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.db.BlockMerger;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.bitswap.BlockSession;
import io.defradb.libp2p.transport.LinkException;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.subdag.SubDagRequest;
import io.defradb.replication.protocol.subdag.SubDags;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Fetches from peers all blocks that a received commit links to, directly or indirectly, and that
 * this node lacks, so that the commit can be merged. It uses the blocks that were sent along with
 * the commit first. If older commits are missing and the sender supports {@link SubDags}, it then
 * requests everything at once, and finally the remaining blocks individually. The links of each
 * received block are examined immediately. The fetch ends when no request is running; the merge
 * detects blocks that are still missing. Received blocks are kept in memory up to a limit, then in
 * the store.
 */
final class DagFetch {
  private static final Duration BLOCK_LIMIT = Duration.ofSeconds(10);
  private static final int BYTES_MAX = 16 << 20;

  /**
   * Maximum size of all blocks below one commit, far above any real one; a larger commit is never
   * accepted.
   */
  private static final long TOTAL_BYTES_MAX = 64L << 30;

  private static final int UNDER_WAY_MAX = 256;

  private final Services services;
  private final BlockSession session;
  private final PeerId from;
  private final PossiblyPrunedBlocks pruned;
  private final HistoryLength length;
  private final Supplier<List<Cid>> known;
  private final Consumer<Map<Cid, Bytes>> store;
  private final CompletableFuture<Map<Cid, Bytes>> result = new CompletableFuture<>();
  private final Set<Cid> seen = new HashSet<>();

  /**
   * Blocks that were sent along with the commit and not reached yet; {@code ancestors} are the
   * older commits found so far.
   */
  private final Map<Cid, Bytes> bundledBlocks = new HashMap<>();

  private final Set<Cid> ancestors = new HashSet<>();

  /** Missing blocks that were not requested yet. A running sub-DAG transfer may deliver them. */
  private final Set<Cid> missing = new LinkedHashSet<>();

  /** The lowest block found in the commit's own chain. */
  private @Nullable Block lowest;

  private Map<Cid, Bytes> fetched = new HashMap<>();
  private long bytes;
  private long totalBytes;
  private int underWay;
  private boolean isTooLong;
  private boolean isReleased;
  private volatile boolean hasFetched;

  /** The services shared by all fetches. */
  record Services(
      Database database, SubDags subDags, Executor workers, FetchMemoryBudget memoryBudget) {}

  /**
   * Creates a fetch for one commit.
   *
   * @param session fetches individual blocks
   * @param from the peer that sent the commit
   * @param known commits of the same chain that are stored with everything below them
   * @param store receives the blocks that exceed the memory limit
   */
  DagFetch(
      Services services,
      BlockSession session,
      PeerId from,
      PossiblyPrunedBlocks pruned,
      HistoryLength length,
      Supplier<List<Cid>> known,
      Consumer<Map<Cid, Bytes>> store) {
    this.services = services;
    this.session = session;
    this.from = from;
    this.pruned = pruned;
    this.length = length;
    this.known = known;
    this.store = store;
  }

  /**
   * Fetches the blocks and returns those that are not stored yet. Fails if a block is malformed,
   * and with TOO_LARGE if the history does not end. {@code bundled} are the blocks sent along with
   * the commit, including the commit itself. {@code tips} is that commit, or the heads of a
   * returning document.
   */
  CompletableFuture<Map<Cid, Bytes>> start(List<Cid> tips, List<Bytes> bundled) {
    onWorker(() -> {
      if (areAncestorsMissing(tips, bundled) && services.subDags().isSupportedBy(from)) {
        fetchSubDag();
      } else {
        fetchMore();
      }
    });
    return result;
  }

  /** Returns whether older commits are missing, and not only parts of the commit itself. */
  private boolean areAncestorsMissing(List<Cid> tips, List<Bytes> bundled) {
    bundled.forEach(block -> bundledBlocks.put(BlockCodec.cid(block.unsafeArray()), block));
    ancestors.addAll(tips);
    examine(merger -> tips);
    synchronized (this) {
      bundledBlocks.clear();
      ancestors.retainAll(missing);
      return !ancestors.isEmpty();
    }
  }

  private void onWorker(Runnable task) {
    try {
      services
          .workers()
          .execute(() -> {
            try {
              task.run();
            } catch (RuntimeException | Error failure) {
              result.completeExceptionally(failure);
            }
          });
    } catch (RejectedExecutionException full) {
      result.completeExceptionally(
          new DefraException(ErrorCode.BUSY, "too many commits are being received", full));
    }
  }

  /** Requests the missing history, and its rest again after each connection that a relay ends. */
  private void fetchSubDag() {
    List<Cid> available = known.get();
    SubDagRequest request;
    synchronized (this) {
      request = new SubDagRequest(List.copyOf(missing), available);
    }
    long before = totalBytes();
    services
        .subDags()
        .fetch(from, request, this::takeSubDag)
        .handle(
            (done, failure) -> LinkException.isCausedBy(failure, LinkException.Reason.RELAY_LIMIT))
        .thenCompose(isAtLimit ->
            isAtLimit
                ? services.subDags().awaitReconnected(from)
                : CompletableFuture.completedFuture(false))
        .thenAccept(isResumable ->
            onWorker(isResumable && totalBytes() > before ? this::fetchSubDag : this::fetchMore));
  }

  /**
   * Returns the peer that has sent the fetched blocks, preferring a third party; empty without any.
   */
  Optional<PeerId> supplier() {
    return session.suppliers().stream()
        .filter(peer -> !peer.equals(from))
        .findFirst()
        .or(() -> Optional.of(from).filter(any -> hasFetched));
  }

  private synchronized long totalBytes() {
    return totalBytes;
  }

  private CompletionStage<Boolean> takeSubDag(List<Bytes> blocks) {
    var isTaken = new CompletableFuture<Boolean>();
    onWorker(() -> {
      int wanted = 0;
      for (Bytes block : blocks) {
        Cid cid = BlockCodec.cid(block.unsafeArray());
        boolean isWanted;
        synchronized (this) {
          isWanted = missing.remove(cid);
        }
        if (isWanted) {
          wanted++;
          arrived(cid, block);
        }
      }
      if (wanted < blocks.size() && lacksNothing()) {
        isTaken.cancel(false); // the sender has reached commits that this node has
      } else {
        isTaken.complete(wanted > 0);
      }
    });
    var unused =
        result.whenComplete((done, failure) -> {
          if (failure == null) {
            isTaken.complete(false);
          } else {
            isTaken.completeExceptionally(failure); // the rest need not be sent
          }
        });
    return isTaken;
  }

  private synchronized boolean lacksNothing() {
    return missing.isEmpty();
  }

  /** Processes a new block. Called on a worker. */
  private void arrived(Cid cid, Bytes block) {
    hasFetched = true;
    synchronized (this) {
      keep(cid, block);
    }
    storeWhenFull();
    if (BlockCodec.isCommit(block.unsafeArray())) {
      examine(merger -> below(merger, cid, merger.decode(cid, block)));
    }
  }

  private List<Cid> below(BlockMerger merger, Cid cid, Block block) {
    note(block);
    return length.follows(block) && pruned.follows(merger, cid, block) ? block.below() : List.of();
  }

  /** Tracks the lowest block. The first one is the commit itself and determines the chain. */
  private synchronized void note(Block block) {
    Delta delta = block.delta();
    Delta last = lowest == null ? null : lowest.delta();
    if (last == null
        || (delta.getClass().equals(last.getClass()) && delta.priority() < last.priority())) {
      lowest = block;
    }
  }

  /**
   * Returns the commits at which a history continues that was too long to examine at once. They
   * must be applied first, unless they are already. Empty if the history was not too long.
   */
  synchronized List<Cid> rest() {
    return isTooLong && lowest != null ? lowest.heads() : List.of();
  }

  /** Records which blocks are missing, and examines the links of the others. */
  private void examine(Function<BlockMerger, List<Cid>> cids) {
    try (Transaction transaction = services.database().begin(true)) {
      BlockMerger merger = transaction.merger();
      pruned.select(merger);
      Deque<Cid> open = new ArrayDeque<>(cids.apply(merger));
      while (!open.isEmpty()) {
        Cid cid = open.remove();
        if (merger.isApplied(cid) || isKnown(cid)) {
          continue;
        }
        Bytes bundled = takeBundled(merger, cid);
        Bytes available = bundled == null ? transaction.commits().raw(cid) : bundled;
        if (available == null) {
          synchronized (this) {
            missing.add(cid);
          }
        } else {
          open.addAll(linksToFollow(merger, cid, available, bundled != null));
        }
      }
    }
  }

  /**
   * Returns the links to follow below an available block. A commit that waits for a key is
   * complete, so its history is not examined again for each commit added to it. The parents of a
   * stored field block are skipped, because commits on the way link to them, too, unless these were
   * cut.
   */
  private List<Cid> linksToFollow(BlockMerger merger, Cid cid, Bytes available, boolean isBundled) {
    if (!BlockCodec.isCommit(available.unsafeArray())) {
      return List.of();
    }
    Block block = merger.decode(cid, available);
    boolean isField = block.delta() instanceof Delta.Lww || block.delta() instanceof Delta.Counter;
    if (isField && !isBundled && !pruned.arePossible()) {
      Cid signature = block.signature();
      return signature == null ? List.of() : List.of(signature);
    }
    return merger.awaitedKeys(cid, block).isEmpty() ? below(merger, cid, block) : List.of();
  }

  private synchronized @Nullable Bytes takeBundled(BlockMerger merger, Cid cid) {
    Bytes block = bundledBlocks.remove(cid);
    if (block != null) {
      keep(cid, block);
      if (BlockCodec.isCommit(block.unsafeArray())) {
        ancestors.addAll(merger.decode(cid, block).heads());
      }
    }
    return block;
  }

  /** Keeps a received block in memory. Guarded by this. */
  private void keep(Cid cid, Bytes block) {
    if (!isReleased) {
      totalBytes += block.length();
      if (totalBytes > TOTAL_BYTES_MAX) {
        throw new DefraException(
            ErrorCode.TOO_LARGE, "the history is too large", "MaxBytes", TOTAL_BYTES_MAX);
      }
      fetched.put(cid, block);
      bytes += block.length();
      services.memoryBudget().addBytes(block.length());
    }
  }

  private synchronized boolean isKnown(Cid cid) {
    if (isReleased || seen.contains(cid)) {
      return true;
    }
    if (!services.memoryBudget().addCid(seen.size())) {
      isTooLong = true;
      throw FetchMemoryBudget.tooManyBlocks();
    }
    seen.add(cid);
    return false;
  }

  /** Releases the memory after the fetched blocks were processed. */
  synchronized void release() {
    isReleased = true;
    services.memoryBudget().release(bytes, seen.size());
    bytes = 0;
    seen.clear();
    missing.clear();
    fetched = new HashMap<>();
  }

  /** Requests missing blocks, with a limited number at a time. Ends the fetch when none is left. */
  private void fetchMore() {
    List<Cid> next = new ArrayList<>();
    boolean isDone;
    synchronized (this) {
      var waiting = missing.iterator();
      while (underWay < UNDER_WAY_MAX && waiting.hasNext()) {
        next.add(waiting.next());
        waiting.remove();
        underWay++;
      }
      isDone = underWay == 0;
    }
    if (isDone) {
      result.complete(fetched);
    }
    next.forEach(this::fetch);
  }

  /** Fetches a block from the sender in parts if possible, and otherwise from any peer. */
  private CompletionStage<Bytes> request(Cid cid) {
    if (!services.subDags().servesParts(from)) {
      return session.fetch(cid, BLOCK_LIMIT);
    }
    return services
        .subDags()
        .fetchBlock(from, cid)
        .exceptionallyCompose(failure -> {
          if (failure.getCause() instanceof DefraException known
              && known.code() == ErrorCode.TOO_LARGE) {
            // The commit stays valid, and a restart with more memory helps.
            result.completeExceptionally(
                new DefraException(ErrorCode.UNAVAILABLE, "cannot fetch a block", known));
            return CompletableFuture.failedFuture(known);
          }
          return session.fetch(cid, BLOCK_LIMIT);
        });
  }

  private void fetch(Cid cid) {
    request(cid)
        .whenComplete((block, failure) ->
            onWorker(() -> {
              if (block == null) {
                pruned.addUnavailable(cid);
              } else {
                arrived(cid, block);
              }
              synchronized (this) {
                underWay--;
              }
              fetchMore();
            }));
  }

  private void storeWhenFull() {
    Map<Cid, Bytes> excess;
    synchronized (this) {
      if (bytes < BYTES_MAX && !services.memoryBudget().isFull(bytes)) {
        return;
      }
      excess = fetched;
      fetched = new HashMap<>();
      services.memoryBudget().release(bytes, 0);
      bytes = 0;
    }
    store.accept(excess);
  }
}
