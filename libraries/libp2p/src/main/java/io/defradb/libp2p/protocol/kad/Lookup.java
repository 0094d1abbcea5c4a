package io.defradb.libp2p.protocol.kad;

import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * An iterative Kademlia DHT lookup: queries the known peers closest to a key for closer ones,
 * several at a time, until the closest of all have responded. A state machine without I/O: {@link
 * #next} returns the peers to ask, and the caller reports the results. The numbers of stored and
 * asked peers are bounded.
 */
final class Lookup {
  private static final int QUERIES_MAX = 256;
  private static final int CANDIDATES_MAX = 1024;

  private final KadSettings settings;
  private final TreeMap<KadKey, Candidate> candidates;
  private int queryCount;
  private int pendingCount;

  private enum State {
    NEW,
    QUERIED,
    RESPONDED,
    FAILED
  }

  private static final class Candidate {
    private final PeerAddresses peer;
    private State state = State.NEW;

    Candidate(PeerAddresses peer) {
      this.peer = peer;
    }
  }

  Lookup(KadKey target, KadSettings settings) {
    this.settings = settings;
    this.candidates = new TreeMap<>(target::compareDistance);
  }

  /** Adds a peer to ask, unless it is known already. */
  void heard(PeerAddresses peer) {
    candidates.putIfAbsent(KadKey.of(peer.id()), new Candidate(peer));
    if (candidates.size() > CANDIDATES_MAX
        && candidates.lastEntry().getValue().state == State.NEW) {
      candidates.pollLastEntry();
    }
  }

  /** Returns the peers to ask now. For each, call {@link #answered} or {@link #failed} later. */
  List<PeerAddresses> next() {
    List<PeerAddresses> next = new ArrayList<>();
    int nearCount = 0;
    for (Candidate candidate : candidates.values()) {
      if (pendingCount >= settings.concurrency()
          || queryCount >= QUERIES_MAX
          || nearCount >= settings.bucketMax()) {
        break;
      }
      if (candidate.state == State.NEW) {
        candidate.state = State.QUERIED;
        queryCount++;
        pendingCount++;
        next.add(candidate.peer);
      }
      if (candidate.state != State.FAILED) {
        nearCount++;
      }
    }
    return next;
  }

  void answered(PeerId peer) {
    end(peer, State.RESPONDED);
  }

  void failed(PeerId peer) {
    end(peer, State.FAILED);
  }

  private void end(PeerId peer, State state) {
    Candidate candidate = candidates.get(KadKey.of(peer));
    if (candidate != null && candidate.state == State.QUERIED) {
      candidate.state = state;
      pendingCount--;
    }
  }

  /** Returns whether the lookup is complete. Only valid after a call of {@link #next}. */
  boolean isOver() {
    return pendingCount == 0;
  }

  /** Returns the nearest peers that responded. */
  List<PeerAddresses> closest() {
    return candidates.values().stream()
        .filter(candidate -> candidate.state == State.RESPONDED)
        .limit(settings.bucketMax())
        .map(candidate -> candidate.peer)
        .toList();
  }
}
