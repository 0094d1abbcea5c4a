package io.defradb.db.marker;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Cid;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The marker of an evicted document.
 *
 * @param heads the document's heads at its eviction; none if the marker ends with the state
 *     CLEARING
 * @param ancestors some commits that are known to be below the heads
 * @param seq the document's last log entry
 * @param epochSecond the time of the eviction
 * @param isPermanent whether the marker never expires
 * @param isDelivered whether Kafka had the document
 */
public record Eviction(
    State state,
    List<Cid> heads,
    List<Cid> ancestors,
    long seq,
    long epochSecond,
    boolean isPermanent,
    boolean isDelivered) {
  /** The ordinals are stored. */
  public enum State {
    EVICTED,
    /** Some of the document's log entries wait for a scan of the log. */
    CLEARING,
    /** The heads are being fetched and applied again. */
    RETURNING
  }

  private static final int ANCESTORS_MAX = 16_384;

  /** Returns whether a commit is known to belong to the evicted history. */
  public boolean contains(Cid commit) {
    return heads.contains(commit) || ancestors.contains(commit);
  }

  public Eviction withState(State next) {
    return new Eviction(next, heads, ancestors, seq, epochSecond, isPermanent, isDelivered);
  }

  /** Adds commits that are below the heads. */
  public Eviction withAncestors(Collection<Cid> more) {
    List<Cid> all =
        Stream.concat(more.stream(), ancestors.stream()).distinct().limit(ANCESTORS_MAX).toList();
    return new Eviction(state, heads, all, seq, epochSecond, isPermanent, isDelivered);
  }

  byte[] encode() {
    return new ByteSink()
        .octet(state.ordinal())
        .cids(heads)
        .cids(ancestors)
        .varint(seq)
        .varint(epochSecond)
        .bool(isPermanent)
        .bool(isDelivered)
        .toBytes();
  }

  /** Decodes a stored marker. Throws CORRUPT. */
  public static Eviction decode(byte[] stored) {
    var in = new ByteSource(stored);
    return new Eviction(
        in.oneOf(State.values()),
        in.cids(),
        in.cids(),
        in.varint(),
        in.varint(),
        in.bool(),
        in.bool());
  }
}
