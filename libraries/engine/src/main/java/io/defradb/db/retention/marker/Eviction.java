package io.defradb.db.retention.marker;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Cid;
import io.defradb.storage.DigestMask;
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
 * @param isLasting whether a later write of the document could lose without the marker, which
 *     therefore expires later than others
 * @param isDelivered whether Kafka had the document
 * @param custody whether a keeper still has it
 */
public record Eviction(
    State state,
    List<Cid> heads,
    List<Cid> ancestors,
    long seq,
    long epochSecond,
    boolean isLasting,
    boolean isDelivered,
    Custody custody,
    Author author,
    Status status) {

  /** The author of the document's last commit. */
  public enum Author {
    /** Also stands for a peer in older markers. */
    THIS_NODE,
    PEER,
    /** The commit is unsigned, and this node has only received the document. */
    UNSIGNED_PEER
  }

  /** The status that the document has at the marker's heads. The ordinals are stored. */
  public enum Status {
    /** The markers of store format 2 can lack a status. */
    UNKNOWN,
    LIVE,
    DELETED
  }

  /** The known state of the keepers' copies. The ordinals are stored. */
  public enum Custody {
    KEPT,
    /** The keepers that have responded lack the heads, and others have not responded. */
    UNCONFIRMED,
    /** No remaining keeper has the heads. */
    LOST,
    /** The keepers lack the heads, which this node has left with the hubs of another group. */
    LEFT
  }

  /** Creates the marker of a document that a keeper has. */
  public Eviction(
      State state,
      List<Cid> heads,
      List<Cid> ancestors,
      long seq,
      long epochSecond,
      boolean isLasting,
      boolean isDelivered) {
    this(
        state,
        heads,
        ancestors,
        seq,
        epochSecond,
        isLasting,
        isDelivered,
        Custody.KEPT,
        Author.THIS_NODE,
        Status.UNKNOWN);
  }

  /**
   * The ordinals are stored. A return in parts is stored as RETURNING with a flag at the marker's
   * end.
   */
  public enum State {
    EVICTED,
    /** Some of the document's log entries wait for a scan of the log. */
    CLEARING,
    /** The heads are being fetched. Nothing is applied until their whole history is here. */
    RETURNING,
    /** The history is too long for one transaction, and is being applied part by part. */
    RETURNING_IN_PARTS
  }

  /** The estimated bytes of a marker that names one commit, with its key. */
  public static final int UNIT_BYTES = 72;

  private static final int ANCESTORS_MAX = 16_384;

  /** Added to the stored state if the digests are hidden. */
  private static final int HIDDEN = 0x80;

  /** Returns the stored size in units of {@link #UNIT_BYTES}. A CID takes half a unit. */
  public int units() {
    return 1 + (heads.size() + ancestors.size()) / 2;
  }

  /** Returns whether the evicted history is being fetched or applied again. */
  public boolean isReturning() {
    return state == State.RETURNING || state == State.RETURNING_IN_PARTS;
  }

  /** Returns whether a commit is known to belong to the evicted history. */
  public boolean contains(Cid commit) {
    return heads.contains(commit) || ancestors.contains(commit);
  }

  /**
   * Returns whether a keeper may deny the document, because this node may no longer read it and has
   * not written it. A keeper confirms a signed commit in any case.
   *
   * @param readableSince the epoch second at which the keepers began to show this node other
   *     documents
   */
  public boolean mayBeHidden(long readableSince) {
    return author == Author.UNSIGNED_PEER && epochSecond <= readableSince;
  }

  public Eviction withState(State next) {
    return new Eviction(
        next, heads, ancestors, seq, epochSecond, isLasting, isDelivered, custody, author, status);
  }

  public Eviction with(Custody next) {
    return new Eviction(
        state, heads, ancestors, seq, epochSecond, isLasting, isDelivered, next, author, status);
  }

  public Eviction with(Status next) {
    return new Eviction(
        state, heads, ancestors, seq, epochSecond, isLasting, isDelivered, custody, author, next);
  }

  Eviction with(Author next) {
    return new Eviction(
        state, heads, ancestors, seq, epochSecond, isLasting, isDelivered, custody, next, status);
  }

  /** Returns whether the loss of the document is in the account. */
  public boolean isLost() {
    return custody == Custody.LOST;
  }

  /** Returns whether the last state cannot return from the keepers of this node. */
  public boolean isUnobtainable() {
    return custody == Custody.LOST || custody == Custody.LEFT;
  }

  /** Adds commits that are below the heads. */
  public Eviction withAncestors(Collection<Cid> more) {
    List<Cid> all =
        Stream.concat(more.stream(), ancestors.stream()).distinct().limit(ANCESTORS_MAX).toList();
    return new Eviction(
        state, heads, all, seq, epochSecond, isLasting, isDelivered, custody, author, status);
  }

  /** Lets some commits below the heads be applied before the rest of a returning history. */
  public Eviction withParts(Collection<Cid> parts) {
    return withAncestors(parts).withState(State.RETURNING_IN_PARTS);
  }

  byte[] encode(DigestMask mask) {
    boolean isInParts = state == State.RETURNING_IN_PARTS;
    var out =
        new ByteSink()
            .octet((isInParts ? State.RETURNING : state).ordinal() | (mask.isHiding() ? HIDDEN : 0))
            .cids(heads.stream().map(mask::hide).toList())
            .cids(ancestors.stream().map(mask::hide).toList())
            .varint(seq)
            .varint(epochSecond)
            .bool(isLasting)
            .bool(isDelivered);
    boolean hasStatus = status != Status.UNKNOWN || author == Author.PEER;
    if (custody != Custody.KEPT || author != Author.THIS_NODE || isInParts || hasStatus) {
      out.octet(custody.ordinal()).bool(author == Author.UNSIGNED_PEER);
    }
    if (isInParts || hasStatus) {
      out.bool(isInParts);
    }
    if (hasStatus) {
      out.octet(status.ordinal());
    }
    return (author == Author.PEER ? out.bool(true) : out).toBytes();
  }

  private static boolean isHidden(byte[] stored) {
    return (stored[0] & HIDDEN) != 0;
  }

  /** Decodes a stored marker. Throws CORRUPT. */
  public static Eviction decode(byte[] stored, DigestMask ofStore) {
    var in = new ByteSource(stored);
    int state = in.octet() & ~HIDDEN;
    if (state >= State.values().length) {
      throw ByteSource.corrupt(null);
    }
    DigestMask mask = isHidden(stored) ? ofStore : DigestMask.NONE;
    var marker =
        new Eviction(
            State.values()[state],
            in.list(each -> mask.reveal(each.cid())),
            in.list(each -> mask.reveal(each.cid())),
            in.varint(),
            in.varint(),
            in.bool(),
            in.bool(),
            in.isAtEnd() ? Custody.KEPT : in.oneOf(Custody.values()),
            !in.isAtEnd() && in.bool() ? Author.UNSIGNED_PEER : Author.THIS_NODE,
            Status.UNKNOWN);
    if (!in.isAtEnd() && in.bool()) {
      marker = marker.withState(State.RETURNING_IN_PARTS);
    }
    if (!in.isAtEnd()) {
      marker = marker.with(in.oneOf(Status.values()));
    }
    return !in.isAtEnd() && in.bool() ? marker.with(Author.PEER) : marker;
  }
}
