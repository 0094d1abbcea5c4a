package io.defradb.replication.job.restore;

import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of the recovery from one target in one run of the node. It makes no request, reads no
 * store, and is given the time. It begins in LISTING, and stays there after an incomplete pass.
 * Thread-safe.
 *
 * <pre>
 *   SEARCHING ── peer identified ──► LISTING ── all commits have returned ──► RECOVERED
 *       ▲                             │   ▲                                      │
 *       └─── the peer cannot list ────┘   └── other scope, or a partial fetch ───┘
 * </pre>
 */
final class RecoveryState {
  /** Longest time for which the position stays after a change of this node. */
  private static final Duration POSITION_PAUSE = Duration.ofMinutes(10);

  /** Time after which the position advances although this node has not changed. */
  private static final Duration IDLE_PAUSE = Duration.ofHours(2);

  /** Number of pushed log entries after which the position advances at the next poll. */
  private static final int POSITION_ENTRIES = 64;

  enum Phase {
    /** The peer is asked for a list of the commits that it has from this node. */
    LISTING,
    /** The peer cannot list them, so its heads are searched while it is connected. */
    SEARCHING,
    /**
     * This node has all that it may fetch, and only keeps its position in the peer's log current.
     */
    RECOVERED
  }

  /** What a recovered node does when it has learned the end of the peer's log. */
  enum Advance {
    STORE_END,
    /** The peer may have received further commits of the predecessors from another hub. */
    FETCH_INHERITED,
    NOTHING
  }

  /**
   * Identifies whose commits the peer lists. A position is valid for one scope.
   *
   * @param predecessors the DIDs of the devices that this node replaces, as the peer knows them
   * @param number changes with the flows that give their commits to this node
   */
  record Scope(List<String> predecessors, long number) {
    boolean isOwn() {
      return predecessors.isEmpty();
    }

    boolean matches(Scope other) {
      return predecessors.size() == other.predecessors.size() && number == other.number;
    }
  }

  private Phase phase = Phase.LISTING;
  private Scope scope = new Scope(List.of(), 0);
  private @Nullable Bytes listEnd;
  private boolean listsEarlierRunsOnly;
  private boolean hasPassed;
  private boolean isAwaited = true;

  /** Whether the flows may have changed since the peer has last named the scope. */
  private boolean isScopeDue;

  private long advancedSeq;
  private long advancedNanos;

  /** {@code isFirst} is false if another target has completed the recovery already. */
  RecoveryState(boolean isFirst, long nanos) {
    this.listsEarlierRunsOnly = isFirst;
    this.advancedNanos = nanos;
  }

  synchronized Phase phase() {
    return phase;
  }

  synchronized Scope scope() {
    return scope;
  }

  /** Returns the end of the peer's log at which the list ends; {@code null} = not requested. */
  synchronized @Nullable Bytes listEnd() {
    return listEnd;
  }

  /** Returns false if the list can also have commits of this run, as that of a later pass can. */
  synchronized boolean listsEarlierRunsOnly() {
    return listsEarlierRunsOnly;
  }

  /** Returns whether the peer was not asked yet, or what it has listed is being fetched. */
  synchronized boolean isAwaited() {
    return isAwaited;
  }

  /** Returns whether this node has tried to fetch the commits that the peer lists. */
  synchronized boolean hasPassed() {
    return hasPassed;
  }

  /** The peer has connected, or the flows have changed. It may have been upgraded. */
  synchronized void resumed() {
    if (phase == Phase.SEARCHING) {
      phase = Phase.LISTING;
    }
    isScopeDue = !scope.isOwn();
  }

  synchronized void fetchBegun() {
    isAwaited = true;
  }

  /**
   * A failure also ends the wait, because only an eviction may remove its cause. With {@code
   * isPeerGone}, which only the pass over a list sets, the wait continues until the peer is back.
   */
  synchronized void fetchEnded(boolean isPeerGone) {
    isAwaited = isPeerGone;
  }

  synchronized void cannotList() {
    phase = Phase.SEARCHING;
  }

  /** The peer has named the end of its log. Its later entries from this node are of this run. */
  synchronized void listBegun(Scope named, Bytes end) {
    scope = named;
    listEnd = end;
  }

  /** Returns whether a page belongs to the list. Otherwise the list must begin again. */
  synchronized boolean accepts(Scope ofPage) {
    if (!scope.matches(ofPage)) {
      listEnd = null;
    }
    return scope.matches(ofPage);
  }

  /** A pass over the list has ended. {@code hasAll} says whether all its commits have returned. */
  synchronized void passed(boolean hasAll) {
    phase = hasAll ? Phase.RECOVERED : Phase.LISTING;
    hasPassed = true;
    listsEarlierRunsOnly &= listEnd == null;
  }

  /** Returns whether a recovered node asks for the end of the peer's log, and notes the request. */
  synchronized boolean beginAdvance(long pushedSeq, long nanos) {
    Duration pause = pushedSeq == advancedSeq && scope.isOwn() ? IDLE_PAUSE : POSITION_PAUSE;
    boolean isDue =
        isScopeDue
            || pushedSeq - advancedSeq >= POSITION_ENTRIES
            || nanos - advancedNanos >= pause.toNanos();
    isScopeDue = false;
    return isDue;
  }

  /** Decides on the end of the peer's log. If its scope is new, the list begins again. */
  synchronized Advance reached(Scope ofEnd, boolean isStored) {
    if (!scope.matches(ofEnd)) {
      listAgain();
      return Advance.NOTHING;
    }
    if (isStored) {
      return Advance.NOTHING;
    }
    return scope.isOwn() ? Advance.STORE_END : Advance.FETCH_INHERITED;
  }

  synchronized void listAgain() {
    phase = Phase.LISTING;
    listEnd = null;
  }

  synchronized void advanced(long pushedSeq, long nanos) {
    advancedSeq = pushedSeq;
    advancedNanos = nanos;
  }

  synchronized void advanceFailed() {
    isScopeDue = !scope.isOwn();
  }
}
