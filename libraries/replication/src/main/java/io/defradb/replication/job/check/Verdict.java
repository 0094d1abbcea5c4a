package io.defradb.replication.job.check;

import io.defradb.db.account.Notice;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.ChangeAge;
import io.defradb.replication.CheckReport.Finding;
import io.defradb.replication.CheckReport.Kind;
import io.defradb.replication.CheckReport.Side;
import io.defradb.replication.CheckReport.Unverified.Cause;
import io.defradb.replication.gate.check.Copy.Holding;
import io.defradb.replication.gate.check.Copy.Presence;
import io.defradb.replication.gate.check.Inquiry;
import io.defradb.replication.gate.check.Transit;
import io.defradb.replication.job.check.OwnDocuments.Duty;
import io.defradb.replication.job.check.OwnDocuments.Own;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Says what each of two nodes lacks of one document. The sender's progress is always read before
 * the receiver's copy, so a change that arrives meanwhile is underway or present, and never
 * missing.
 *
 * @param there what the peer lacks; {@code null} = nothing
 * @param here what this node lacks; {@code null} = nothing
 */
record Verdict(Own own, Inquiry.State theirs, @Nullable Lack there, @Nullable Lack here) {
  private static final long OVERDUE_SECONDS = ChangeAge.OVERDUE.toSeconds();
  private static final Lack UNMARKED =
      new Lack(
          Kind.UNVERIFIED,
          "the document may have been evicted without a marker",
          Cause.EXPIRED_MARKERS);

  /**
   * The way in which one node lacks the other's commits.
   *
   * @param reason the entry of this node's account that is to have the document
   */
  record Lack(Kind kind, String detail, @Nullable Cause cause, @Nullable Notice reason) {
    Lack(Kind kind, String detail, @Nullable Cause cause) {
      this(kind, detail, cause, null);
    }

    /** Creates a lack of this node that no transfer repairs, and that only a check can find. */
    Lack(Kind kind, Notice reason) {
      this(kind, reason.remedy(), null, reason);
    }

    Lack(Kind kind, String detail) {
      this(kind, detail, null);
    }
  }

  /** The node that has commits. */
  private record Sender(
      Presence presence, boolean isUnderway, boolean isInKafka, long ageSeconds) {}

  /**
   * The node that should have them.
   *
   * @param unmarkedSeconds how long ago it has last removed documents without a marker; 0 = never
   */
  record Receiver(Presence presence, Holding holding, long unmarkedSeconds) {}

  /**
   * Compares two copies.
   *
   * @param self this node's copy after the peer's response
   * @param isUsed whether the document is subscribed because this node has used it
   */
  static Verdict of(
      Own own, Inquiry.State theirs, long theirUnmarkedSeconds, Receiver self, boolean isUsed) {
    if (theirs.presence() == Presence.ERASED || self.presence == Presence.ERASED) {
      return ofErasure(own, theirs, self);
    }
    if (own.isReceived() && theirs.equals(Inquiry.State.MOVED_OUT)) {
      return new Verdict(own, theirs, null, new Lack(Kind.DIFFERENT, Notice.MISSED_MOVE));
    }
    // A node that has all commits of the other, and further ones, is ahead of it.
    Holding theirHolding =
        theirs.holding() == Holding.UNKNOWN
                && self.holding == Holding.ALL
                && !theirs.heads().isEmpty()
            ? Holding.NOT_ALL
            : theirs.holding();
    Holding ownHolding =
        self.holding == Holding.UNKNOWN && theirs.holding() == Holding.ALL && own.isComplete()
            ? Holding.NOT_ALL
            : self.holding;
    boolean isDueThere =
        !own.named().heads().isEmpty()
            && own.duty() != Duty.NONE
            && (own.duty() != Duty.IF_STORED || theirs.presence() == Presence.STORED);
    Lack there =
        isDueThere
            ? lack(
                new Sender(
                    own.presence(),
                    own.stage() == Transit.Stage.UNDERWAY,
                    own.isInKafka(),
                    own.ageSeconds()),
                new Receiver(theirs.presence(), theirHolding, theirUnmarkedSeconds))
            : null;
    if (isOutdated(own, theirs, ownHolding)) {
      var outdated = new Lack(Kind.DIFFERENT, Notice.OUTDATED_BY_EVICTION);
      return new Verdict(own, theirs, unlessExplained(there, outdated), outdated);
    }
    boolean isAnnounced = isUsed && theirs.ageSeconds() <= OVERDUE_SECONDS;
    // A copy of this node's folder has written the document. Later writes would lose against it.
    boolean lacksOwnCommits =
        own.isOnlySent() && theirs.presence() == Presence.STORED && ownHolding == Holding.NOT_ALL;
    Lack here =
        theirs.isSelected() || own.isReceived() || isUsed || lacksOwnCommits
            ? lack(
                new Sender(
                    theirs.presence(),
                    theirs.isUnderway() || isAnnounced,
                    theirs.isInKafka(),
                    theirs.ageSeconds()),
                new Receiver(self.presence, ownHolding, self.unmarkedSeconds))
            : null;
    // The older heads of a node that lacks commits are likely to be in the other's removed history.
    return new Verdict(own, theirs, unlessExplained(there, here), unlessExplained(here, there));
  }

  /**
   * Returns whether the peer has evicted changes that a received copy lacks. A peer that hides the
   * heads of its marker has had this copy, unless the copy has changed after the eviction.
   */
  private static boolean isOutdated(Own own, Inquiry.State theirs, Holding ownHolding) {
    if (!own.isReceived() || !theirs.isInKafka()) {
      return false;
    }
    if (!theirs.heads().isEmpty()) {
      return ownHolding == Holding.NOT_ALL;
    }
    return own.isComplete()
        && own.stage() == Transit.Stage.DONE
        && (theirs.holding() == Holding.ALL || own.ageSeconds() >= theirs.ageSeconds());
  }

  private static @Nullable Lack unlessExplained(@Nullable Lack lack, @Nullable Lack other) {
    boolean isExplained =
        lack != null
            && lack.cause == Cause.REMOVED_HISTORY
            && other != null
            && other.kind != Kind.UNVERIFIED;
    return isExplained ? null : lack;
  }

  private static Verdict ofErasure(Own own, Inquiry.State theirs, Receiver self) {
    if (theirs.presence() == Presence.STORED && !theirs.heads().isEmpty()) {
      return new Verdict(own, theirs, unerased(own.ageSeconds()), null);
    }
    return self.presence == Presence.STORED
        ? new Verdict(own, theirs, null, unerased(theirs.ageSeconds()))
        : new Verdict(own, theirs, null, null);
  }

  /** An order waits in no backlog, so a copy that outlasts it is not expected to go by itself. */
  private static Lack unerased(long ageSeconds) {
    String detail = "the other node has erased the document";
    return ageSeconds > OVERDUE_SECONDS
        ? new Lack(
            Kind.DIFFERENT,
            detail
                + ". If `erase status` there shows the order as rejected, carry it over by `erase export` and `erase import`")
        : new Lack(Kind.PENDING, detail);
  }

  private static @Nullable Lack lack(Sender sender, Receiver receiver) {
    if (receiver.holding == Holding.ALL || sender.isInKafka) {
      return null;
    }
    if (sender.isUnderway && sender.presence == Presence.STORED) {
      return underway(sender.ageSeconds);
    }
    if (receiver.holding == Holding.UNKNOWN) {
      return new Lack(
          Kind.UNVERIFIED, "the commits may be in a removed history", Cause.REMOVED_HISTORY);
    }
    boolean isAbsent = receiver.presence == Presence.ABSENT;
    if (isAbsent && mayHaveLostMarker(sender.ageSeconds, receiver.unmarkedSeconds)) {
      return UNMARKED;
    }
    if (sender.presence == Presence.EVICTED) {
      return new Lack(Kind.LOST, "the document was evicted, and no keeper has its last changes");
    }
    return new Lack(isAbsent ? Kind.MISSING : Kind.DIFFERENT, "");
  }

  private static boolean mayHaveLostMarker(long ageSeconds, long unmarkedSeconds) {
    return unmarkedSeconds > 0 && ageSeconds >= unmarkedSeconds;
  }

  private static Lack underway(long ageSeconds) {
    return ageSeconds > OVERDUE_SECONDS
        ? new Lack(Kind.OVERDUE, "", Cause.OVERDUE)
        : new Lack(Kind.PENDING, "");
  }

  DocId docId() {
    return own.named().docId();
  }

  /** Returns whether the peer lacks commits that this node can send. */
  boolean canSend() {
    return isRepairable(there, theirs.presence()) && own.presence() == Presence.STORED;
  }

  /** Returns whether this node stores the document, and its replicator would not push it. */
  boolean isUnsent() {
    return own.duty() == Duty.UNSENT
        || (own.duty() == Duty.IF_STORED && own.presence() == Presence.STORED);
  }

  /** Returns whether this node lacks commits that the peer can send. */
  boolean canFetch() {
    return isRepairable(here, own.presence())
        && theirs.presence() == Presence.STORED
        && ownReason() == null;
  }

  /** Returns the reason under which the account is to have what this node lacks, if any. */
  @Nullable Notice ownReason() {
    return here == null ? null : here.reason;
  }

  /** A merge finds out whether commits belong to a cut history, so these are transferred, too. */
  private static boolean isRepairable(@Nullable Lack lack, Presence receiver) {
    return lack != null
        && (lack.kind == Kind.MISSING
            || lack.kind == Kind.DIFFERENT
            || (lack.cause == Cause.REMOVED_HISTORY && receiver == Presence.STORED));
  }

  /** Returns whether this node has no trace of a document that it should have. */
  boolean isAbsentHere() {
    return here != null && here.kind == Kind.MISSING && own.presence() == Presence.ABSENT;
  }

  /**
   * Returns this verdict on an absent document as unverified, if another node has had the peer's
   * state since before this node's markers have expired.
   */
  Verdict withAgeOf(Inquiry.State other, long unmarkedSeconds) {
    boolean isOld =
        mayHaveLostMarker(other.ageSeconds(), unmarkedSeconds)
            && Set.copyOf(other.heads()).equals(Set.copyOf(theirs.heads()));
    return isOld ? new Verdict(own, theirs, there, UNMARKED) : this;
  }

  /** Returns whether the peer lacks what this node has evicted. */
  boolean isLostThere() {
    return there != null && there.kind == Kind.LOST;
  }

  /**
   * Returns this verdict with evicted commits missing instead of lost, because a node may have
   * them.
   */
  Verdict notLost(Side side, String detail) {
    Lack lack = side == Side.THERE ? there : here;
    if (lack == null || lack.kind != Kind.LOST) {
      return this;
    }
    Presence presence = side == Side.THERE ? theirs.presence() : own.presence();
    var found = new Lack(presence == Presence.ABSENT ? Kind.MISSING : Kind.DIFFERENT, detail);
    return side == Side.THERE
        ? new Verdict(own, theirs, found, here)
        : new Verdict(own, theirs, there, found);
  }

  /** Returns the graver lack; {@code null} if the copies are equal. */
  @Nullable Lack gravest() {
    return there == null || (here != null && here.kind.compareTo(there.kind) < 0) ? here : there;
  }

  /** Describes a lack of this verdict. */
  Finding describe(Lack lack) {
    boolean isBoth = there != null && here != null && there.kind == here.kind;
    Side side = isBoth ? Side.BOTH : lack.equals(there) ? Side.THERE : Side.HERE;
    String detail = lack.detail;
    if (detail.isEmpty() && side != Side.HERE && lack.kind.isDifference()) {
      if (own.duty() == Duty.UNSENT) {
        detail = "no flow sends the document back";
      } else if (own.stage() == Transit.Stage.STUCK) {
        detail = "its push has failed or was rejected; the status has the cause";
      }
    }
    return new Finding(
        lack.kind,
        own.named().isCollection() ? "" : docId().text(),
        side,
        texts(own.presence(), own.named().heads()),
        texts(theirs.presence(), theirs.heads()),
        detail);
  }

  private static List<String> texts(Presence presence, List<Cid> heads) {
    return presence == Presence.STORED ? heads.stream().map(Cid::toString).toList() : List.of();
  }
}
