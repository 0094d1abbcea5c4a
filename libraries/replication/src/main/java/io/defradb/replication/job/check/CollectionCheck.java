package io.defradb.replication.job.check;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.CheckOptions;
import io.defradb.replication.CheckOptions.Mode;
import io.defradb.replication.CheckReport;
import io.defradb.replication.CheckReport.Finding;
import io.defradb.replication.CheckReport.Side;
import io.defradb.replication.CheckReport.Unverified.Cause;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.gate.PeerView;
import io.defradb.replication.gate.check.CheckReader;
import io.defradb.replication.gate.check.Copy;
import io.defradb.replication.gate.check.Inquiry;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.digest.DocIdRange;
import io.defradb.replication.gate.digest.HeadSet;
import io.defradb.replication.job.check.OwnDocuments.Own;
import io.defradb.replication.job.follow.SyncRecords;
import io.defradb.replication.protocol.headexchange.DocumentSubset;
import io.defradb.replication.protocol.headexchange.RangeComparison.HeadDifference;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks one collection against one peer, once. Its steps run one after the other. */
final class CollectionCheck {
  /** So few documents are named at once, which saves the peer a scan of its collection. */
  private static final int NAMED_MAX = 64;

  private static final Verdict.Lack HIDDEN =
      new Verdict.Lack(CheckReport.Kind.UNAPPLIED, Notice.HIDDEN_BY_OWN_CHANGE);

  private final CheckContext context;
  private final PeerAccess access;
  private final PeerId peer;
  private final CollectionVersion collection;
  private final String id;
  private final Expectation expected;
  private final Mode mode;
  private final Tally tally;
  private Principal identity = Principal.ANONYMOUS;
  private Map<String, Finding> unapplied = new TreeMap<>();
  private Set<DocId> used = Set.of();

  /** The documents that the peer has listed in its last response. */
  private Set<DocId> listedByPeer = Set.of();

  private final ReportedDocuments unreturned = new ReportedDocuments(Notice.RETURN_REJECTED);
  private final Map<Notice, ReportedDocuments> notShown = new EnumMap<>(Notice.class);

  /** The documents that the account has already, because their changes were listed and evicted. */
  private Set<DocId> knownEvicted = Set.of();

  private long documents;
  private long named;
  private boolean hasNewLoss;
  private boolean hasRepaired;
  private boolean hasUnfetched;
  private boolean isFinished;

  /** The time of the comparison, without that of the link and of the named documents. */
  private long scanNanos;

  /** The state that a check reads before it compares. */
  private record Start(@Nullable Cid since, OtherKeepers keepers) {}

  CollectionCheck(
      CheckContext context,
      PeerId peer,
      CollectionVersion collection,
      Expectation expected,
      CheckOptions options) {
    this.context = context;
    this.access = context.gate().access(peer);
    this.peer = peer;
    this.collection = collection;
    this.id = collection.collectionId();
    this.expected = expected;
    this.mode = options.mode();
    this.tally = new Tally(options.listedMax());
    Stream.of(Notice.MISSED_MOVE, Notice.OUTDATED_BY_EVICTION, Notice.HIDDEN_BY_OWN_CHANGE)
        .forEach(reason -> notShown.put(reason, new ReportedDocuments(reason)));
  }

  /** Returns the number of documents that were named to the peer, and will be named again. */
  long countNamed() {
    return named;
  }

  /**
   * Returns for how long both nodes have read their documents. It is zero after a failure or a
   * repair, because the time was then spent waiting for the link.
   */
  Duration scanTime() {
    return Duration.ofNanos(
        isFinished && !hasRepaired && !hasUnrepaired() ? Math.max(0, scanNanos) : 0);
  }

  /**
   * Runs a step, and adds its time to the scan time if {@code sign} is 1, or subtracts it if -1.
   */
  private <T> CompletionStage<T> timed(int sign, Supplier<CompletionStage<T>> step) {
    long start = context.host().loop().nanoTime();
    return step.get()
        .whenComplete(
            (result, failure) -> scanNanos += sign * (context.host().loop().nanoTime() - start));
  }

  /**
   * Returns whether a repair has failed that nothing else repeats: this node has not fetched some
   * changes, or the hub lacks changes that this device has received and does not send.
   */
  boolean hasUnrepaired() {
    return hasUnfetched || !unreturned.isEmpty();
  }

  /** Runs the check. It fails like a {@link CheckClient}. */
  CompletionStage<CheckReport> run() {
    return CheckReader.identity(context.gate().views(), access, id)
        .thenAccept(proven -> identity = proven)
        .thenCompose(_ -> timed(-1, () -> inquire(List.of()))) // measures a round trip
        .thenAccept(this::notePeer)
        .thenCompose(_ -> context.unapplied().request(peer, id, false))
        .thenCompose(problems -> access.readAs(identity, view -> start(view, problems)))
        .thenCompose(start ->
            examine(List.copyOf(used), start.keepers)
                .thenCompose(_ -> timed(1, () -> compare(start)))
                .thenApplyAsync(_ -> finish(), context.gate().workers()));
  }

  private void notePeer(Inquiry.Response response) {
    if (!expected.received().isEmpty() && !response.isSent()) {
      tally.add(Cause.FAILED, "the sender does not allow this flow");
    }
    if (expected.basis() == Expectation.Basis.NONE && response.unmarkedSeconds() > 0) {
      noteUnmarked(context.clock().instant().minusSeconds(response.unmarkedSeconds()));
    }
  }

  private void noteUnmarked(Instant until) {
    tally.add(
        Cause.EXPIRED_MARKERS,
        "documents that were removed until "
            + until.truncatedTo(ChronoUnit.SECONDS)
            + " may have no markers, so they cannot be compared");
  }

  private Start start(PeerView view, List<Problem> peerProblems) {
    Transaction transaction = view.transaction();
    OwnDocuments own = own(view);
    Copy.unmarkedUntil(transaction, collection).ifPresent(this::noteUnmarked);
    knownEvicted =
        Set.copyOf(new NoticeStore(transaction).named(Notice.SENDER_EVICTED, collection.name()));
    unapplied =
        new UnappliedChanges(transaction, collection, view.isOnHub())
            .find(peerProblems, own::contains);
    if (expected.isFlow() && context.rules().flows().subscribesUsed(collection)) {
      used =
          context.usedDocuments().apply(transaction).stream()
              .filter(docId -> transaction.commits().tip(collection, docId).isPresent())
              .collect(Collectors.toCollection(TreeSet::new));
    }
    Cid since =
        Optional.ofNullable(own.oldestMarked())
            .or(() ->
                SyncRecords.firstListed(transaction, collection).filter(_ -> expected.isFlow()))
            .orElse(null);
    return new Start(since, new OtherKeepers(context, collection, peer, own.keepers()));
  }

  private OwnDocuments own(PeerView view) {
    return new OwnDocuments(context, view, id, expected);
  }

  private <T> CompletionStage<T> readHeads(Function<HeadSet, T> task) {
    return context.sets().read(snapshot -> own(access.view(snapshot, identity)).select(), task);
  }

  /** Examines the documents that the fingerprints of ranges do not prove equal. */
  private CompletionStage<Void> compare(Start start) {
    boolean isOwnOnly = expected.received().isEmpty();
    return readHeads(HeadSet::countDocuments)
        .thenCompose(count -> {
          documents = count;
          return isOwnOnly && count <= NAMED_MAX
              ? examineAll(start.keepers)
              : compareRanges(start, isOwnOnly);
        });
  }

  private CompletionStage<Void> examineAll(OtherKeepers keepers) {
    return readHeads(heads -> heads.list(DocIdRange.ALL, Inquiry.DOCUMENTS_MAX))
        .thenCompose(all -> examineUnused(all.stream().map(ChainHeads::docId), keepers))
        .thenAccept(_ -> {});
  }

  private CompletionStage<Void> compareRanges(Start start, boolean isOwnOnly) {
    return context
        .client()
        .compare(
            peer,
            id,
            expected.theirs(start.since),
            this::readHeads,
            isOwnOnly ? DocumentSubset.NAMED : DocumentSubset.ALL,
            found -> {
              listedByPeer =
                  found.stream()
                      .filter(it -> !it.there().isEmpty())
                      .map(HeadDifference::docId)
                      .collect(Collectors.toSet());
              return examineUnused(
                  found.stream()
                      .filter(it -> !isOwnOnly || !it.here().isEmpty())
                      .map(HeadDifference::docId),
                  start.keepers);
            });
  }

  private CompletionStage<Boolean> examineUnused(Stream<DocId> docIds, OtherKeepers keepers) {
    List<DocId> unused = docIds.filter(docId -> !used.contains(docId)).toList();
    return timed(-1, () -> examine(unused, keepers));
  }

  /** Judges, repairs and counts documents, and returns whether the check continues. */
  private CompletionStage<Boolean> examine(List<DocId> docIds, OtherKeepers keepers) {
    boolean isCutShort = mode == Mode.LIST && tally.isFull();
    if (docIds.isEmpty() || isCutShort) {
      return CompletableFuture.completedFuture(!isCutShort);
    }
    int end = Math.min(docIds.size(), context.client().documentsMax(peer));
    return judge(docIds.subList(0, end), keepers)
        .thenCompose(verdicts -> repair(verdicts, keepers))
        .thenApply(left -> {
          named += end;
          return left;
        })
        .thenCompose(keepers::confirm)
        .thenAccept(verdicts -> verdicts.forEach(this::count))
        .thenCompose(_ -> examine(docIds.subList(end, docIds.size()), keepers));
  }

  /** Returns the verdicts on the documents that are not equal. */
  private CompletionStage<List<Verdict>> judge(List<DocId> docIds, OtherKeepers keepers) {
    return access
        .readAs(identity, view -> own(view).read(docIds))
        .thenApply(all -> all.stream().filter(this::mayName).toList())
        .thenCompose(own ->
            inquire(own.stream().map(Own::named).toList())
                .thenCompose(
                    response -> context.sets().query(snapshot -> judge(snapshot, own, response))))
        .thenCompose(verdicts -> checkAges(verdicts, keepers));
  }

  private CompletionStage<List<Verdict>> checkAges(List<Verdict> verdicts, OtherKeepers keepers) {
    return verdicts.stream().noneMatch(Verdict::isAbsentHere)
        ? CompletableFuture.completedFuture(verdicts)
        : context
            .sets()
            .query(this::unmarkedSeconds)
            .thenCompose(seconds -> keepers.checkAges(verdicts, seconds));
  }

  private long unmarkedSeconds(Transaction snapshot) {
    return Copy.unmarkedUntil(snapshot, collection)
        .map(until -> Copy.ageSeconds(until, context.clock().instant()))
        .orElse(0L);
  }

  /**
   * The peer learns nothing of a document that stays on this node, although a filter selects it.
   */
  private boolean mayName(Own own) {
    return !own.named().heads().isEmpty()
        || listedByPeer.contains(own.named().docId())
        || used.contains(own.named().docId());
  }

  private CompletionStage<Inquiry.Response> inquire(List<ChainHeads> chains) {
    boolean isPulled =
        expected.basis() == Expectation.Basis.PULLING_FLOW && !expected.received().isEmpty();
    Bytes position = isPulled ? context.followed().position(peer) : null;
    return context.client().inquire(peer, id, new Inquiry(expected.received(), position, chains));
  }

  private List<Verdict> judge(Transaction snapshot, List<Own> own, Inquiry.Response response) {
    long unmarkedSeconds = unmarkedSeconds(snapshot);
    List<Verdict> verdicts = new ArrayList<>();
    for (int i = 0; i < own.size(); i++) {
      DocId docId = own.get(i).named().docId();
      Inquiry.State theirs = response.states().get(i);
      var copy = new Copy(snapshot, collection, docId);
      var self =
          new Verdict.Receiver(copy.presence(), copy.holding(theirs.heads()), unmarkedSeconds);
      Verdict verdict =
          Verdict.of(own.get(i), theirs, response.unmarkedSeconds(), self, used.contains(docId));
      if (verdict.gravest() == null && own.get(i).isReceived() && !own.get(i).isComplete()) {
        verdict = withHiddenChanges(snapshot, verdict);
      } else if (isHiddenByUnreturned(snapshot, verdict)) {
        verdict = new Verdict(verdict.own(), verdict.theirs(), verdict.there(), HIDDEN);
      }
      if (verdict.gravest() != null) {
        verdicts.add(
            response.isSoleKeeper()
                ? verdict
                : verdict.notLost(
                    Side.HERE, "the document was evicted, and only keepers can have it"));
      }
    }
    return verdicts;
  }

  /** Adds the changes of the peer that have lost against commits which this node never sends. */
  private Verdict withHiddenChanges(Transaction snapshot, Verdict equal) {
    boolean isHidden =
        new UnappliedChanges(snapshot, collection, false)
            .areHiddenByOwn(equal.docId(), equal.own().named().heads(), peer);
    return isHidden ? new Verdict(equal.own(), equal.theirs(), null, HIDDEN) : equal;
  }

  /** Returns whether the peer's changes have lost here against commits that it has rejected. */
  private boolean isHiddenByUnreturned(Transaction snapshot, Verdict verdict) {
    return verdict.here() == null
        && verdict.there() != null
        && verdict.isUnsent()
        && verdict.own().isReceived()
        && new NoticeStore(snapshot)
            .named(Notice.RETURN_REJECTED, collection.name())
            .contains(verdict.docId())
        && new UnappliedChanges(snapshot, collection, false)
            .areHiddenByUnreturned(verdict.docId(), verdict.theirs().heads());
  }

  /** Transfers what is missing if the mode says so, and returns the verdicts that remain. */
  private CompletionStage<List<Verdict>> repair(List<Verdict> verdicts, OtherKeepers keepers) {
    var repair = new Repair(context, peer, collection, mode, verdicts);
    if (repair.isEmpty()) {
      return CompletableFuture.completedFuture(verdicts);
    }
    return repair
        .run()
        .thenCompose(_ -> judge(verdicts.stream().map(Verdict::docId).toList(), keepers))
        .thenApplyAsync(
            left -> {
              long repaired = repair.finish(left);
              tally.addRepaired(repaired);
              hasRepaired |= repaired > 0;
              named -= repaired + Repair.handedOver(left).size();
              return left.stream().map(repair::explain).toList();
            },
            context.gate().workers());
  }

  private void count(Verdict verdict) {
    Verdict.Lack lack = Objects.requireNonNull(verdict.gravest());
    Finding finding = verdict.describe(lack);
    hasUnfetched |= verdict.canFetch();
    hasNewLoss |= verdict.isLostThere() && !verdict.own().isKnownLost();
    if (verdict.isUnsent() && verdict.there() != null && verdict.there().kind().isDifference()) {
      unreturned.add(verdict.docId());
    }
    Notice reason = verdict.ownReason();
    if (reason != null
        && (reason != Notice.OUTDATED_BY_EVICTION || !knownEvicted.contains(verdict.docId()))) {
      Objects.requireNonNull(notShown.get(reason)).add(verdict.docId());
    }
    Finding stored = unapplied.remove(finding.docId());
    tally.add(stored == null ? finding : UnappliedChanges.withHeads(stored, finding.there()));
    Cause cause = lack.cause();
    if (cause != null) {
      tally.add(
          cause,
          cause == Cause.OVERDUE
              ? "changes have been on their way for over a minute"
              : lack.detail());
    }
  }

  private CheckReport finish() {
    isFinished = true;
    unapplied.values().forEach(tally::add);
    if (hasNewLoss) {
      context.auditKeepers().run();
    }
    if (expected.isFlow() && mode != Mode.LIST) {
      Database database = context.gate().database();
      notShown.values().forEach(found -> found.store(database, collection));
      if (mode != Mode.COUNT
          || unreturned.isEmpty()) { // only a repair shows that a hub rejects them
        unreturned.store(database, collection);
      }
    }
    return tally.report(collection.name(), documents);
  }
}
