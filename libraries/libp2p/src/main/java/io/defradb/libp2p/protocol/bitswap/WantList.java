package io.defradb.libp2p.protocol.bitswap;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.ProgressTimeout;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The client side of bitswap: tracks the blocks that this node wants and decides which peers to
 * request them from, and when to retry. A single-threaded state machine: its inputs are fetches,
 * messages of peers and time; its decisions go to {@link WantOutput} and complete the fetches.
 *
 * <p>The first preferred peer is asked for the block itself. If it lacks the block or does not
 * respond in time, the next one is asked, and finally all peers are asked whether they have it; one
 * that does is asked for the block. A peer without the block stores the want and sends the block
 * when it arrives there, so no peer is asked again before {@link
 * BitswapSettings#broadcastInterval}. A peer that does not respond is asked whether it has the
 * block, and for the block again only after its response.
 */
final class WantList {
  private final BitswapSettings settings;
  private final WantOutput output;
  private final PeerTraffic traffic;
  private final LongSupplier clock;
  private final long retryNanos;
  private final BitswapStats stats;
  private final Map<Cid, BlockSearch> searches = new LinkedHashMap<>();
  private final FetchQueue queue;
  private final Set<PeerId> peers = new LinkedHashSet<>();
  private Predicate<PeerId> isSearched = peer -> true;
  private int nextPriority = Integer.MAX_VALUE;

  /** Creates a want list. {@code clock} returns monotonic nanoseconds. */
  WantList(
      BitswapSettings settings,
      WantOutput output,
      PeerTraffic traffic,
      LongSupplier clock,
      BitswapStats stats) {
    this.stats = stats;
    this.settings = settings;
    this.output = output;
    this.traffic = traffic;
    this.clock = clock;
    this.retryNanos = settings.retryDelay().toNanos();
    this.queue = new FetchQueue(settings);
  }

  boolean isIdle() {
    return searches.isEmpty();
  }

  void fetch(Fetch fetch) {
    if (searches.containsKey(fetch.cid()) || queue.acquire(fetch.group().origin())) {
      start(fetch);
    } else if (!queue.add(fetch)) {
      stats.refused.increment();
      fetch
          .result()
          .completeExceptionally(
              new DefraException(ErrorCode.BUSY, "too many blocks are being fetched"));
    }
  }

  private void start(Fetch fetch) {
    long now = clock.getAsLong();
    BlockSearch blockSearch =
        searches.computeIfAbsent(fetch.cid(), cid -> new BlockSearch(cid, fetch.group().origin()));
    blockSearch.waiters().add(new BlockSearch.Waiter(fetch, now + fetch.limit().toNanos()));
    advance(blockSearch, now);
  }

  private void startQueued() {
    for (Fetch next = queue.next(); next != null; next = queue.next()) {
      if (searches.containsKey(next.cid())) {
        queue.release(next.group().origin());
      }
      start(next);
    }
  }

  /** Cancels the fetches of a session. */
  void cancel(Fetch.Group group) {
    List<Fetch> cancelled = queue.remove(group);
    for (BlockSearch blockSearch : List.copyOf(searches.values())) {
      blockSearch
          .waiters()
          .removeIf(waiter -> waiter.fetch().group() == group && cancelled.add(waiter.fetch()));
      endIfUnwanted(blockSearch);
    }
    for (Fetch fetch : cancelled) {
      fetch
          .result()
          .completeExceptionally(
              new DefraException(ErrorCode.UNAVAILABLE, "the fetch was cancelled"));
    }
    startQueued();
  }

  /** Handles a block and returns whether it was requested. */
  boolean received(PeerId from, Block block) {
    BlockSearch blockSearch = searches.get(block.cid());
    if (blockSearch == null && block.cid().codec() == Cid.VERSION_0) {
      blockSearch = searchByDigest(block.cid().digest());
    }
    if (blockSearch == null) {
      return false;
    }
    searches.remove(blockSearch.cid());
    queue.release(blockSearch.origin());
    sendCancels(blockSearch, from);
    for (BlockSearch.Waiter waiter : blockSearch.waiters()) {
      waiter.fetch().group().prefer(from);
    }
    startQueued();
    blockSearch.waiters().forEach(waiter -> waiter.fetch().result().complete(block.data()));
    return true;
  }

  /** Finds a search by digest only, because version 1.0 sends blocks without their codec. */
  private @Nullable BlockSearch searchByDigest(Bytes digest) {
    for (BlockSearch blockSearch : searches.values()) {
      if (blockSearch.cid().digest().equals(digest)) {
        return blockSearch;
      }
    }
    return null;
  }

  /**
   * Cancels the want at all peers except the sender of the block, which has removed it already
   * unless it was asked repeatedly.
   */
  private void sendCancels(BlockSearch blockSearch, PeerId sender) {
    blockSearch
        .requests()
        .forEach((peer, request) -> {
          if (!peer.equals(sender) || request.isRetried()) {
            output.send(peer, Want.cancel(blockSearch.cid()));
          }
        });
  }

  void received(PeerId from, Presence presence) {
    BlockSearch blockSearch = searches.get(presence.cid());
    BlockSearch.PeerRequest request = blockSearch == null ? null : blockSearch.requests().get(from);
    if (blockSearch != null && request != null) {
      boolean isBlockPromised =
          request.state() == BlockSearch.State.WANT_BLOCK_SENT
              && presence.hasBlock()
              && !request.isRetried();
      if (!isBlockPromised) {
        request.setState(
            presence.hasBlock() ? BlockSearch.State.HAVE : BlockSearch.State.DONT_HAVE);
        advance(blockSearch, clock.getAsLong());
      }
    }
  }

  /** See {@link Bitswap#limitSearch}. */
  void limitSearch(Predicate<PeerId> selected) {
    isSearched = selected;
  }

  /** Adds a peer that supports the protocol and asks it for the blocks that others lack. */
  void peerAdded(PeerId peer) {
    if (peers.add(peer) && isSearched.test(peer)) {
      for (BlockSearch blockSearch : searches.values()) {
        BlockSearch.PeerRequest request = blockSearch.requests().get(peer);
        boolean isRequested = request != null && request.state() != BlockSearch.State.DONT_HAVE;
        if (blockSearch.isBroadcast() && !isRequested) {
          request(blockSearch, peer, BlockSearch.State.WANT_HAVE_SENT, clock.getAsLong());
        }
      }
    }
  }

  /** Removes a peer that disconnected or is unreachable, and asks others instead. */
  void peerRemoved(PeerId peer) {
    peers.remove(peer);
    long now = clock.getAsLong();
    for (BlockSearch blockSearch : List.copyOf(searches.values())) {
      if (blockSearch.requests().containsKey(peer)) {
        blockSearch
            .requests()
            .put(peer, new BlockSearch.PeerRequest(BlockSearch.State.DONT_HAVE, now));
        advance(blockSearch, now);
      }
    }
  }

  /** Returns all wants for a peer that has received none yet or has lost them. */
  List<Want> wantsOf(PeerId peer) {
    List<Want> wants = new ArrayList<>();
    for (BlockSearch blockSearch : searches.values()) {
      BlockSearch.PeerRequest request = blockSearch.requests().get(peer);
      if (request != null) {
        wants.add(want(blockSearch, request.state() == BlockSearch.State.WANT_BLOCK_SENT));
      }
    }
    return wants;
  }

  /** Handles timeouts and retries; call it several times a second while not idle. */
  void tick() {
    long now = clock.getAsLong();
    for (BlockSearch blockSearch : List.copyOf(searches.values())) {
      expire(blockSearch, now);
      if (searches.containsKey(blockSearch.cid())) {
        retryOverdue(blockSearch, now);
      }
    }
    startQueued();
  }

  private void expire(BlockSearch blockSearch, long now) {
    List<Fetch> expired = new ArrayList<>();
    blockSearch
        .waiters()
        .removeIf(waiter -> isLate(blockSearch, waiter, now) && expired.add(waiter.fetch()));
    endIfUnwanted(blockSearch);
    for (Fetch fetch : expired) {
      stats.late.increment();
      fetch
          .result()
          .completeExceptionally(
              new DefraException(
                  ErrorCode.PEER_TIMEOUT, "no peer sent the block in time", "Cid", fetch.cid()));
    }
  }

  /** Returns whether a fetch has timed out, in the manner of a {@link ProgressTimeout}. */
  private boolean isLate(BlockSearch blockSearch, BlockSearch.Waiter waiter, long now) {
    long overdueNanos = now - waiter.deadline();
    if (overdueNanos < 0) {
      return false;
    }
    return overdueNanos >= ProgressTimeout.EXTENSION_MAX.toNanos()
        || blockSearch.requests().entrySet().stream()
            .filter(request -> request.getValue().state() == BlockSearch.State.WANT_BLOCK_SENT)
            .flatMap(request -> traffic.sinceProgress(request.getKey()).stream())
            .noneMatch(idle -> idle.compareTo(waiter.fetch().limit()) < 0);
  }

  private void endIfUnwanted(BlockSearch blockSearch) {
    if (blockSearch.waiters().isEmpty() && searches.remove(blockSearch.cid(), blockSearch)) {
      queue.release(blockSearch.origin());
      blockSearch
          .requests()
          .keySet()
          .forEach(peer -> output.send(peer, Want.cancel(blockSearch.cid())));
    }
  }

  private void retryOverdue(BlockSearch blockSearch, long now) {
    boolean hasOverdue = false;
    for (Map.Entry<PeerId, BlockSearch.PeerRequest> entry : blockSearch.requests().entrySet()) {
      BlockSearch.PeerRequest request = entry.getValue();
      if (request.isOverdue(now, retryNanos)) {
        hasOverdue = true;
        request.markRetried(now);
        if (!traffic.isReceiving(entry.getKey())) {
          // The block may be on its way, and a second want for it would make the peer repeat it.
          output.send(entry.getKey(), want(blockSearch, false));
        }
        if (!blockSearch.isBroadcast()) {
          blockSearch.broadcast(now - settings.broadcastInterval().toNanos());
        }
      }
    }
    if (hasOverdue) {
      advance(blockSearch, now);
    }
    if (blockSearch.isBroadcast()
        && blockSearch.needsBroadcast(now, settings.broadcastInterval().toNanos())) {
      broadcast(blockSearch, now);
    }
  }

  /** Asks the next peer, unless the block is expected already. */
  private void advance(BlockSearch blockSearch, long now) {
    if (blockSearch.isBlockExpected(now, retryNanos)) {
      return;
    }
    for (Map.Entry<PeerId, BlockSearch.PeerRequest> request : blockSearch.requests().entrySet()) {
      if (request.getValue().state() == BlockSearch.State.HAVE) {
        request(blockSearch, request.getKey(), BlockSearch.State.WANT_BLOCK_SENT, now);
        return;
      }
    }
    for (PeerId peer : blockSearch.preferred()) {
      if (!blockSearch.requests().containsKey(peer)) {
        request(blockSearch, peer, BlockSearch.State.WANT_BLOCK_SENT, now);
        return;
      }
    }
    if (blockSearch.needsBroadcast(now, settings.broadcastInterval().toNanos())) {
      broadcast(blockSearch, now);
    }
  }

  private void broadcast(BlockSearch blockSearch, long now) {
    blockSearch.broadcast(now);
    for (PeerId peer : peers) {
      BlockSearch.PeerRequest request = blockSearch.requests().get(peer);
      if ((request == null || request.state() != BlockSearch.State.WANT_BLOCK_SENT)
          && isSearched.test(peer)) {
        request(blockSearch, peer, BlockSearch.State.WANT_HAVE_SENT, now);
      }
    }
  }

  private void request(BlockSearch blockSearch, PeerId peer, BlockSearch.State state, long now) {
    blockSearch.requests().put(peer, new BlockSearch.PeerRequest(state, now));
    output.send(peer, want(blockSearch, state == BlockSearch.State.WANT_BLOCK_SENT));
  }

  /** Creates a want. Earlier ones get a higher priority. */
  private Want want(BlockSearch blockSearch, boolean isBlock) {
    int priority = nextPriority;
    nextPriority = nextPriority == 1 ? Integer.MAX_VALUE : nextPriority - 1;
    return new Want(blockSearch.cid(), priority, isBlock ? Want.Kind.BLOCK : Want.Kind.HAVE, true);
  }
}
