package io.defradb.replication.protocol.push;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.bitswap.BlockSource;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Records which blocks peers request from this node, so that the sender of a commit can detect when
 * a peer has fetched the blocks that the commit links to. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the caller handles the result
public final class BlockRequestTracker {
  /** Time for a response to reach the peer, including blocks requested together with it. */
  private static final Duration ON_THE_WAY = Duration.ofMillis(150);

  private static final int RECENT_MAX = 8192;

  private final EventLoop loop;

  /** The waiting callers by request. A list is accessed only while its map entry is locked. */
  private final Map<BlockRequest, List<Watch>> watches = new ConcurrentHashMap<>();

  /** The most recent requests, oldest first; guarded by itself. */
  private final SequencedSet<BlockRequest> recent = new LinkedHashSet<>();

  private record BlockRequest(PeerId peer, Cid cid) {}

  private record Watch(Set<Cid> missing, CompletableFuture<Void> result) {}

  public BlockRequestTracker(EventLoop loop) {

    this.loop = loop;
  }

  /** Returns a source that reads from another one, and records the requests. */
  public BlockSource watching(BlockSource source) {
    return (peer, cids, bytesMax) -> {
      CompletionStage<List<Optional<Bytes>>> blocks = source.read(peer, cids, bytesMax);
      blocks.whenComplete(
          (read, failure) -> cids.forEach(cid -> remember(new BlockRequest(peer, cid))));
      return blocks;
    };
  }

  /**
   * Completes shortly after the peer has requested all of {@code cids}; recent requests count, too.
   * Complete the future to stop waiting.
   */
  public CompletableFuture<Void> watch(PeerId peer, Collection<Cid> cids) {
    Set<Cid> missing = ConcurrentHashMap.newKeySet();
    missing.addAll(cids);
    var watch = new Watch(missing, new CompletableFuture<>());
    cids.forEach(cid -> add(new BlockRequest(peer, cid), watch));
    watch.result.whenComplete(
        (done, failure) -> cids.forEach(cid -> remove(new BlockRequest(peer, cid), watch)));
    cids.stream()
        .map(cid -> new BlockRequest(peer, cid))
        .filter(this::isRemembered)
        .forEach(this::completeWatches);
    return watch.result;
  }

  private void add(BlockRequest request, Watch watch) {
    watches.compute(
        request,
        (same, others) -> {
          List<Watch> all = others == null ? new ArrayList<>() : others;
          all.add(watch);
          return all;
        });
  }

  private void remove(BlockRequest request, Watch watch) {
    watches.computeIfPresent(
        request,
        (same, all) -> {
          all.remove(watch);
          return all.isEmpty() ? null : all;
        });
  }

  private void remember(BlockRequest request) {
    synchronized (recent) {
      if (recent.add(request) && recent.size() > RECENT_MAX) {
        recent.removeFirst();
      }
    }
    completeWatches(request);
  }

  private boolean isRemembered(BlockRequest request) {
    synchronized (recent) {
      return recent.contains(request);
    }
  }

  private void completeWatches(BlockRequest request) {
    List<Watch> waiting = watches.remove(request);
    if (waiting == null) {
      return;
    }
    for (Watch watch : waiting) {
      if (watch.missing.remove(request.cid) && watch.missing.isEmpty()) {
        loop.schedule(ON_THE_WAY, () -> watch.result.complete(null));
      }
    }
  }
}
