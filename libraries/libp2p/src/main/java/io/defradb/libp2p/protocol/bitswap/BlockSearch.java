package io.defradb.libp2p.protocol.bitswap;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks bitswap's search for one wanted block among peers: the callers waiting for it, and the
 * last request to and response from each peer.
 */
final class BlockSearch {
  private final Cid cid;
  private final List<PeerId> origin;
  private final List<Waiter> waiters = new ArrayList<>();
  private final Map<PeerId, PeerRequest> requests = new LinkedHashMap<>();
  private long broadcastAt;
  private boolean isBroadcast;

  /** A fetch and the time at which it times out, unless a peer is sending data. */
  record Waiter(Fetch fetch, long deadline) {}

  enum State {
    /** Asked whether it has the block. */
    WANT_HAVE_SENT,
    /** Asked for the block itself. */
    WANT_BLOCK_SENT,
    HAVE,
    DONT_HAVE
  }

  /** The last request to one peer and its response. */
  static final class PeerRequest {
    private State state;
    private long at;
    private int retries;

    PeerRequest(State state, long at) {
      this.state = state;
      this.at = at;
    }

    State state() {
      return state;
    }

    void setState(State newState) {
      state = newState;
    }

    /** Returns whether the block should have arrived by now. */
    boolean isOverdue(long now, long retryNanos) {
      return state == State.WANT_BLOCK_SENT && now - at >= retryNanos << Math.min(retries, 16);
    }

    void markRetried(long now) {
      at = now;
      retries++;
    }

    boolean isRetried() {
      return retries > 0;
    }
  }

  /**
   * Creates a search. {@code origin} belongs to the fetch that started it, see {@link FetchQueue}.
   */
  BlockSearch(Cid cid, List<PeerId> origin) {
    this.cid = cid;
    this.origin = origin;
  }

  Cid cid() {
    return cid;
  }

  List<PeerId> origin() {
    return origin;
  }

  /** Returns the live list of waiting fetches. */
  List<Waiter> waiters() {
    return waiters;
  }

  /** Returns the live map of requests, in the order of the first request to each peer. */
  Map<PeerId, PeerRequest> requests() {
    return requests;
  }

  /** Returns the peers preferred by the waiting fetches. */
  List<PeerId> preferred() {
    if (waiters.size() == 1) {
      return List.copyOf(waiters.getFirst().fetch().group().preferred());
    }
    return waiters.stream()
        .flatMap(waiter -> waiter.fetch().group().preferred().stream())
        .distinct()
        .toList();
  }

  /**
   * Returns whether a peer is expected to send the block. Peers that had to be asked again do not
   * count.
   */
  boolean isBlockExpected(long now, long retryNanos) {
    for (PeerRequest request : requests.values()) {
      boolean isFirstRequest = request.state == State.WANT_BLOCK_SENT && !request.isRetried();
      if (isFirstRequest && !request.isOverdue(now, retryNanos)) {
        return true;
      }
    }
    return false;
  }

  void broadcast(long now) {
    isBroadcast = true;
    broadcastAt = now;
  }

  boolean isBroadcast() {
    return isBroadcast;
  }

  boolean needsBroadcast(long now, long intervalNanos) {
    return !isBroadcast || now - broadcastAt >= intervalNanos;
  }
}
