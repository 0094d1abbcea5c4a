package io.defradb.replication.protocol.push;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.db.BlockMerger;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.keys.Head;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.bitswap.BlockSession;
import io.defradb.libp2p.transport.LinkException;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.push.FetchFrontier.Kind;
import io.defradb.replication.protocol.push.FetchFrontier.Link;
import io.defradb.replication.protocol.subdag.SubDagRequest;
import io.defradb.replication.protocol.subdag.SubDags;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Fetches from peers all blocks that a received commit links to, directly or indirectly, and that
 * this node lacks, so that the commit can be merged. It uses the blocks that were sent along with
 * the commit first. If older commits are missing and the sender supports {@link SubDags}, it then
 * requests everything at once, and finally the remaining blocks individually. The links of each
 * received block are examined immediately. The fetch ends when no request is running; the merge
 * detects blocks that are still missing. Received blocks are kept in memory within the {@link
 * FetchMemoryBudget}, then in the store.
 */
final class DagFetch {
  private static final Duration BLOCK_LIMIT = Duration.ofSeconds(10);

  /**
   * Maximum size of all blocks below one commit, far above any real one; a larger commit is never
   * accepted.
   */
  private static final long TOTAL_BYTES_MAX = 64L << 30;

  private static final int UNDER_WAY_MAX = 256;

  /** The size that a block is expected to have until the fetch has received a larger one. */
  private static final int EXPECTED_BYTES_MIN = 32 << 10;

  /** The blocks after which a sender that has rejected or ended a sub-DAG is asked again. */
  private static final int SUB_DAG_PAUSE_BLOCKS = 256;

  private final Services services;
  private final FetchMemoryBudget budget;
  private final BlockSession session;
  private final PeerId from;
  private final PossiblyPrunedBlocks pruned;
  private final HistoryLength length;
  private final Supplier<List<Cid>> known;
  private final Consumer<Map<Cid, Bytes>> store;
  private final CompletableFuture<Map<Cid, Bytes>> result = new CompletableFuture<>();
  private final FetchFrontier frontier;

  /** Blocks that were sent along with the commit and not reached yet. */
  private final Map<Cid, Bytes> bundledBlocks = new HashMap<>();

  private Map<Cid, Bytes> fetched = new HashMap<>();
  private long bytes;
  private long totalBytes;
  private long arrivals;
  private int expectedBytes = EXPECTED_BYTES_MIN;

  /** The number of {@link #arrivals} from which a sub-DAG may be requested. */
  private long nextSubDagAt;

  private boolean isReleased;
  private volatile boolean isOfCollection;

  /** Whether this node has ended the running sub-DAG for lack of memory. */
  private volatile boolean isInterrupted;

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
    this.budget = services.memoryBudget();
    this.frontier = new FetchFrontier(budget::cidsPerFetch);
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
    budget.addFetches(1);
    onWorker(() -> {
      bundled.forEach(block -> bundledBlocks.put(BlockCodec.cid(block.unsafeArray()), block));
      examine(transaction -> {
        follow(transaction, tips.stream().map(tip -> new Link(tip, Kind.ANCESTOR)).toList());
        followStored(transaction);
      });
      bundledBlocks.clear();
      proceed(null, false);
    });
    return result;
  }

  private void onWorker(Runnable task) {
    onWorker(task, () -> {});
  }

  /** Runs a task, and then {@code release}, also if the task fails or is rejected. */
  private void onWorker(Runnable task, Runnable release) {
    try {
      services
          .workers()
          .execute(() -> {
            try {
              task.run();
            } catch (RuntimeException | Error failure) {
              result.completeExceptionally(failure);
            } finally {
              release.run();
            }
          });
    } catch (RejectedExecutionException full) {
      result.completeExceptionally(
          new DefraException(ErrorCode.BUSY, "too many commits are being received", full));
      release.run();
    }
  }

  /**
   * Requests missing blocks as far as the memory allows, or takes the next step if none is running.
   *
   * @param ended the block whose request has ended
   */
  private void proceed(@Nullable Cid ended, boolean isDiscarded) {
    List<Cid> next = new ArrayList<>();
    int reserved;
    boolean isIdle;
    synchronized (this) {
      if (isReleased || result.isDone()) {
        return;
      }
      if (ended != null) {
        frontier.endRequest(ended, isDiscarded);
      }
      reserved = expectedBytes;
      while (needsSingleBlock()
          && frontier.countRequested() < UNDER_WAY_MAX
          && budget.tryRequest(reserved, frontier.countRequested() == 0)) {
        next.add(frontier.request());
      }
      isIdle = frontier.countRequested() == 0;
    }
    if (!isIdle) {
      next.forEach(cid -> fetch(cid, reserved));
    } else if (frontier.lacksParents()) {
      fetchSubDag();
    } else if (frontier.hasStored()) {
      examine(this::followStored);
      allowSubDagAfter(0);
      onWorker(() -> proceed(null, false));
    } else {
      result.complete(fetched);
    }
  }

  /** The first sub-DAG brings the missing parts, too. Later ones would omit them again. */
  private synchronized boolean needsSingleBlock() {
    if (!frontier.lacksParents()) {
      return frontier.lacksParts();
    }
    boolean mayAsk = arrivals >= nextSubDagAt && services.subDags().isSupportedBy(from);
    return !mayAsk || (arrivals > 0 && frontier.lacksParts());
  }

  private synchronized void allowSubDagAfter(int blocks) {
    nextSubDagAt = arrivals + blocks;
  }

  private synchronized long arrivals() {
    return arrivals;
  }

  /**
   * Requests the missing history. Its rest follows if a limit of either node or a relay ends it.
   */
  private void fetchSubDag() {
    var request = new SubDagRequest(frontier.missing(SubDagRequest.CIDS_MAX), known.get());
    long before = arrivals();
    isInterrupted = false;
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
            onWorker(() -> {
              long gained = arrivals() - before;
              boolean hasRest = isInterrupted || gained >= (isResumable ? 1 : SUB_DAG_PAUSE_BLOCKS);
              allowSubDagAfter(hasRest ? 0 : SUB_DAG_PAUSE_BLOCKS);
              proceed(null, false);
            }));
  }

  /**
   * Returns the peer that has sent the fetched blocks, preferring a third party; empty without any.
   */
  Optional<PeerId> supplier() {
    return session.suppliers().stream()
        .filter(peer -> !peer.equals(from))
        .findFirst()
        .or(() -> Optional.of(from).filter(_ -> arrivals() > 0));
  }

  private CompletionStage<Boolean> takeSubDag(List<Bytes> blocks) {
    long weight = blocks.stream().mapToLong(FetchMemoryBudget::weight).sum();
    if (!budget.tryArrive(weight)) {
      isInterrupted = true;
      return CompletableFuture.failedFuture(new CancellationException());
    }
    var taken = new CompletableFuture<Long>();
    onWorker(() -> taken.complete(takeMissing(blocks)), () -> taken.cancel(false));
    return taken
        .whenComplete((wanted, failure) -> budget.endArrival(weight))
        .thenApply(wanted -> {
          isInterrupted = wanted > 0 && frontier.hasManyParts();
          boolean hasReachedKnown =
              wanted < blocks.size() && !frontier.lacksParents() && !frontier.lacksParts();
          if (isInterrupted || hasReachedKnown || result.isDone()) {
            throw new CancellationException(); // the rest need not be sent
          }
          return wanted > 0;
        });
  }

  /** Processes those of some blocks that are missing, and returns their number. */
  private long takeMissing(List<Bytes> blocks) {
    long before = arrivals();
    examine(transaction -> {
      for (Bytes block : blocks) {
        Cid cid = BlockCodec.cid(block.unsafeArray());
        if (frontier.removeMissing(cid)) {
          arrived(transaction, cid, block);
        }
      }
    });
    return arrivals() - before;
  }

  private void arrived(Transaction transaction, Cid cid, Bytes block) {
    synchronized (this) {
      arrivals++;
      keep(cid, block);
    }
    if (BlockCodec.isCommit(block.unsafeArray())) {
      BlockMerger merger = transaction.merger();
      follow(transaction, links(merger, cid, merger.decode(cid, block)));
    }
  }

  /** Reads the store, and then stores the received blocks if they need too much memory. */
  private void examine(Consumer<Transaction> reader) {
    try (Transaction transaction = services.database().begin(true)) {
      reader.accept(transaction);
    }
    storeWhenFull();
  }

  private List<Link> links(BlockMerger merger, Cid cid, Block block) {
    if (!length.follows(block) || !pruned.follows(merger, cid, block)) {
      return List.of();
    }
    if (block.delta() instanceof Delta.Collection) {
      isOfCollection = true;
    }
    boolean isOwnChain =
        isOfCollection
            ? block.delta() instanceof Delta.Collection
            : block.delta() instanceof Delta.Composite;
    Kind parent = isOwnChain ? Kind.ANCESTOR : Kind.OTHER_PARENT;
    Set<Cid> parents = Set.copyOf(block.heads());
    return block.below().stream()
        .map(below -> new Link(below, parents.contains(below) ? parent : Kind.PART))
        .toList();
  }

  /** Examines what is below the commits that an earlier or concurrent fetch has stored. */
  private void followStored(Transaction transaction) {
    for (List<Link> links = frontier.takeStored();
        links != null;
        links = frontier.hasManyParts() ? null : frontier.takeStored()) {
      follow(transaction, links);
    }
  }

  /** Records which blocks are missing, and examines the links of the others. */
  private void follow(Transaction transaction, List<Link> links) {
    BlockMerger merger = transaction.merger();
    pruned.select(merger);
    Deque<Link> open = new ArrayDeque<>(links);
    while (!open.isEmpty()) {
      Link link = open.remove();
      Cid cid = link.cid();
      if (isSkipped(link) || merger.isApplied(cid) || !frontier.isNew(link)) {
        continue;
      }
      Bytes bundled = takeBundled(cid);
      Bytes available = bundled == null ? transaction.commits().raw(cid) : bundled;
      if (available == null) {
        frontier.addMissing(link);
      } else if (BlockCodec.isCommit(available.unsafeArray())) {
        open.addAll(linksToFollow(merger, link, merger.decode(cid, available), bundled != null));
      }
    }
  }

  /** A collection's chain could add a parent for each of its documents. It links to them itself. */
  private synchronized boolean isSkipped(Link link) {
    return isReleased
        || fetched.containsKey(link.cid())
        || (isOfCollection && link.kind() == Kind.OTHER_PARENT && frontier.hasManyParents());
  }

  /**
   * Returns the links to follow at once below an available block. A commit that waits for a key is
   * complete, so its history is not examined again for each commit added to it. The parents of a
   * stored field block are skipped, because commits on the way link to them, too, unless these were
   * cut.
   */
  private List<Link> linksToFollow(BlockMerger merger, Link link, Block block, boolean isBundled) {
    if (block.delta() instanceof Delta.Field && !isBundled && !pruned.arePossible()) {
      Cid signature = block.signature();
      return signature == null ? List.of() : List.of(new Link(signature, Kind.PART));
    }
    if (!merger.awaitedKeys(link.cid(), block).isEmpty()) {
      return List.of();
    }
    List<Link> links = links(merger, link.cid(), block);
    if (isBundled || link.kind() == Kind.PART) {
      return links;
    }
    frontier.addStored(new Head(link.cid(), block.delta().priority()), links);
    return List.of();
  }

  private synchronized @Nullable Bytes takeBundled(Cid cid) {
    Bytes block = bundledBlocks.remove(cid);
    if (block != null) {
      keep(cid, block);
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
      bytes += FetchMemoryBudget.weight(block);
      budget.hold(FetchMemoryBudget.weight(block));
    }
  }

  /** Releases the memory after the fetched blocks were processed. Call it once. */
  synchronized void release() {
    isReleased = true;
    budget.addFetches(-1);
    budget.hold(-bytes);
    bytes = 0;
    fetched = new HashMap<>();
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

  private void fetch(Cid cid, int reservedBytes) {
    request(cid).whenComplete((block, failure) -> received(cid, block, reservedBytes));
  }

  /** Hands the result of a request to a worker. {@code block} is {@code null} after a failure. */
  private void received(Cid cid, @Nullable Bytes block, int reservedBytes) {
    long weight = block == null ? 0 : FetchMemoryBudget.weight(block);
    synchronized (this) {
      expectedBytes = Math.max(expectedBytes, block == null ? 0 : block.length());
    }
    boolean isDiscarded = block != null && !budget.tryArrive(weight);
    Bytes kept = isDiscarded ? null : block;
    onWorker(
        () -> {
          if (kept != null) {
            examine(transaction -> arrived(transaction, cid, kept));
          } else if (!isDiscarded) {
            pruned.addUnavailable(cid);
          }
          proceed(cid, isDiscarded);
        },
        () -> {
          budget.endArrival(isDiscarded ? 0 : weight);
          budget.endRequest(reservedBytes);
        });
  }

  private void storeWhenFull() {
    Map<Cid, Bytes> excess;
    long excessBytes;
    synchronized (this) {
      if (!budget.isFull(bytes)) {
        return;
      }
      excess = fetched;
      excessBytes = bytes;
      fetched = new HashMap<>();
      bytes = 0;
    }
    try {
      store.accept(excess);
    } finally {
      budget.hold(-excessBytes);
    }
  }
}
