package io.defradb.replication.gate.problem;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.db.BlockMerger;
import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.db.UnappliedField;
import io.defradb.db.account.Notice;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.local.Space;
import io.defradb.db.log.Conflict;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.objects.mapping.TypeText;
import io.defradb.replication.Problem;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds out why this node does not show the values of a commit that it has stored. The problems
 * name the nodes by their roles, because both report them.
 *
 * @param merger of the transaction; it caches what the commits of a batch have in common
 */
public record CommitProblems(
    Transaction transaction, BlockMerger merger, CollectionVersion collection) {
  static final String OTHER_MERGE_TYPE =
      "the field is a counter on one node and not on the other. Give it the same @crdt type on"
          + " both";

  /** Number of commits below a pushed one among which the creation of its document is searched. */
  private static final int CREATION_DEPTH = 16;

  /**
   * The commits that a peer has delivered within this time count as one delivery. Older conflicts
   * are not reported again with every change of their document.
   */
  private static final Duration DELIVERY_TIME = Duration.ofMinutes(1);

  public CommitProblems(Transaction transaction, CollectionVersion collection) {
    this(transaction, transaction.merger(), collection);
  }

  /**
   * Returns the problems of a commit that is applied, or completely stored and waiting for a key.
   * They include the unapplied fields of its document, whichever commit has written them.
   *
   * @param docId {@code null} for a commit of the collection's own chain
   */
  public List<Problem> of(@Nullable DocId docId, Cid cid, PeerId sender) {
    if (docId != null
        && transaction.markers().erasedAt(collection.collectionId(), docId).isPresent()) {
      return List.of(
          new Problem(
              Notice.DELETED_AT_PEER,
              collection.name(),
              docId.text(),
              "",
              "",
              "the receiving node has erased this document, and drops its changes"));
    }
    List<Cid> heads =
        docId == null
            ? List.of()
            : transaction
                .commits()
                .tip(collection, docId)
                .map(CommitReader.Tip::heads)
                .orElse(List.of());
    if (!heads.contains(cid) && !merger.isApplied(cid)) {
      // A commit that does not wait was applied and removed.
      return merger.isStored(cid) ? List.of(missingKey(docId, cid)) : List.of();
    }
    if (transaction.catalog().activeById(collection.collectionId()).isEmpty()) {
      return List.of(
          problem(
              Notice.INACTIVE_COLLECTION,
              docId,
              "",
              cid,
              "the receiving node has no active version of the collection. Activate one there"));
    }
    if (docId == null) {
      return List.of();
    }
    List<Problem> problems = new ArrayList<>();
    merger.unappliedFields(collection, docId).stream()
        .filter(this::isProblem)
        .forEach(field -> problems.add(of(field)));
    if (!heads.equals(List.of(cid))) {
      addWarnings(docId, cid, sender, heads, problems);
    }
    return problems;
  }

  /** Describes a commit that waits for a key, with its field if only fields are encrypted. */
  public Problem missingKey(@Nullable DocId docId, Cid cid) {
    String field =
        pending(cid).filter(commit -> docId != null && commit.encryption() == null).stream()
            .flatMap(commit -> commit.links().stream())
            .filter(link ->
                pending(link.cid())
                    .map(Block::encryption)
                    .filter(key -> merger.key(key) == null)
                    .isPresent())
            .map(DagLink::name)
            .findFirst()
            .orElse("");
    return problem(
        Notice.MISSING_KEY,
        docId,
        field,
        cid,
        "the receiving node lacks the encryption key, and does not show the change. Start both"
            + " nodes with --kms pubsub");
  }

  private Optional<Block> pending(Cid cid) {
    return Optional.ofNullable(transaction.commits().raw(cid)).map(raw -> merger.decode(cid, raw));
  }

  /**
   * Returns whether an unapplied field is reported. A fleet's types need not have the field that a
   * typed collection adds by itself: it has no value of the application.
   */
  private boolean isProblem(UnappliedField unapplied) {
    return unapplied.reason() != UnappliedField.Reason.MISSING
        || !unapplied.field().equals(TypeText.GENERATED_ID)
        || !isInFleet();
  }

  private boolean isInFleet() {
    return Space.FLEET.exists(transaction.local());
  }

  /** Passes the unapplied fields that are problems to {@code visitor}, until it returns false. */
  public void scan(Predicate<UnappliedField> visitor) {
    boolean isIdHarmless = isInFleet() && collection.field(TypeText.GENERATED_ID).isEmpty();
    merger.scanUnappliedFields(
        collection,
        isIdHarmless ? TypeText.GENERATED_ID : null,
        field -> !isProblem(field) || visitor.test(field));
  }

  /** Describes a field that this node does not show. */
  public Problem of(UnappliedField unapplied) {
    DocId docId = unapplied.docId();
    String field = unapplied.field();
    return switch (unapplied.reason()) {
      case MISSING ->
          problem(
              Notice.MISSING_FIELD,
              docId,
              field,
              unapplied.block(),
              "the receiving node lacks the field. Add it there");
      case MERGE_TYPE ->
          problem(Notice.MERGE_TYPE, docId, field, unapplied.block(), OTHER_MERGE_TYPE);
      case KIND ->
          problem(
              Notice.FIELD_KIND,
              docId,
              field,
              unapplied.block(),
              "the receiving node has the field with the kind "
                  + collection.field(field).orElseThrow().kind().text()
                  + ", which cannot hold the value. Give it the same kind on both nodes");
    };
  }

  /** Describes the violation of a unique index, without the values. */
  public Problem of(@Nullable DocId docId, DefraException violation) {
    Map<String, Object> context = violation.context();
    String fields =
        context.containsKey("Collection") && context.containsKey("Key")
            ? String.valueOf(context.get("Key"))
            : context.containsKey("DocID")
                ? context.keySet().stream().skip(1).collect(Collectors.joining(","))
                : String.valueOf(context.get("Fields"));
    return new Problem(
        Notice.UNIQUE_INDEX,
        collection.name(),
        docId == null ? "" : docId.text(),
        fields,
        "",
        "the document violates a unique index of the receiving node, which shows it all the same."
            + " Change or delete one of the documents with this value");
  }

  /** Adds the results of merging the commit with others that its author may not have seen. */
  private void addWarnings(
      DocId docId, Cid cid, PeerId sender, List<Cid> heads, List<Problem> problems) {
    Optional<Cid> deletion = heads.stream().filter(this::isDeletion).findFirst();
    if (deletion.isPresent()) {
      if (!isDeletion(cid) && !isReplacedByAuthor(cid, deletion.get())) {
        problems.add(
            problem(
                Notice.DELETED_AT_PEER,
                docId,
                "",
                isDeliveredBefore(deletion.get(), cid, sender, heads) ? cid : deletion.get(),
                "the receiving node has deleted this document, or one that was created with equal"
                    + " values, and does not show the change. Create a document with other"
                    + " values"));
      }
      return;
    }
    if (!heads.contains(cid)) {
      return; // a later commit was made with knowledge of this one
    }
    addLostWrites(docId, cid, problems);
    Cid other = heads.get(heads.get(0).equals(cid) ? 1 : 0);
    if (isReplacedByAuthor(cid, other)) {
      return;
    }
    List<LogEntry> history = shortHistory(cid);
    if (!history.isEmpty() && history.getFirst().op() == LogEntry.Op.UPDATE) {
      problems.add(
          problem(
              Notice.EQUAL_DOCUMENT,
              docId,
              "",
              other,
              collection.identity().hasKey()
                  ? "a document with this key was created on another node, too: they are one"
                      + " document, and their fields are merged"
                  : "a document with equal values was created on another node: they are one"
                      + " document. Give documents a field that tells them apart"));
    }
  }

  /** Adds the values that have lost, of a commit and of the earlier commits of its delivery. */
  private void addLostWrites(DocId docId, Cid cid, List<Problem> problems) {
    CommitReader commits = transaction.commits();
    LogEntry tip = commits.entry(cid).orElse(null);
    if (tip == null) {
      return;
    }
    tip.conflicts().forEach(conflict -> addIfLost(docId, cid, conflict, problems));
    Instant start = tip.time().minus(DELIVERY_TIME);
    for (CommitReader.FieldHeads field :
        commits.heads(docId).map(CommitReader.DocumentHeads::fields).orElse(List.of())) {
      if (field.heads().size() > 1) {
        field.heads().stream()
            .flatMap(head -> commits.entry(head).stream())
            .filter(it ->
                it.seq() < tip.seq()
                    && it.origin().equals(tip.origin())
                    && it.time().isAfter(start))
            .forEach(earlier ->
                earlier.conflicts().stream()
                    .filter(conflict -> conflict.field().equals(field.fieldName()))
                    .forEach(conflict ->
                        addIfLost(
                            docId, Objects.requireNonNull(earlier.cid()), conflict, problems)));
      }
    }
  }

  /** The winner of a conflict depends on the values, which the peer may not be allowed to read. */
  private void addIfLost(DocId docId, Cid cid, Conflict conflict, List<Problem> problems) {
    if (!conflict.isWon()
        && !collection.isSecret(conflict.field())
        && !isReplacedByAuthor(cid, conflict.other())) {
      problems.add(
          problem(
              Notice.LOST_WRITE,
              docId,
              conflict.field(),
              conflict.other(),
              "a write of the sending node did not win: the receiving node shows the value of a concurrent commit. "
                  + Problem.LOST_WRITE_REMEDY));
    }
  }

  /**
   * Returns whether a member of a fleet has lost a commit by a restore, and has made another one
   * since. The two commits are then no conflict. Outside a fleet, nodes may share a signer.
   */
  private boolean isReplacedByAuthor(Cid received, Cid other) {
    CommitReader commits = transaction.commits();
    Optional<String> signer = commits.entry(other).filter(OwnCommits::isOwn).map(LogEntry::signer);
    return signer.isPresent()
        && signer.equals(commits.entry(received).map(LogEntry::signer))
        && isInFleet();
  }

  /**
   * Returns whether a deletion follows a commit that the sender only repeats. An unsigned commit
   * from another node does not count, because that node may have written equal values. Outside a
   * fleet, the sender may also share this node's signer.
   */
  private boolean isDeliveredBefore(Cid deletion, Cid cid, PeerId sender, List<Cid> heads) {
    LogEntry entry = transaction.commits().entry(cid).orElse(null);
    return entry != null
        && (entry.origin() instanceof Origin.Remote remote
            ? entry.signer() != null || remote.peerId().equals(sender.toString())
            : entry.signer() != null && isInFleet())
        && (heads.size() == 1 || new OwnCommits(transaction.commits()).contains(deletion, entry));
  }

  private boolean isDeletion(Cid cid) {
    return transaction
        .commits()
        .block(cid)
        .filter(block -> block.delta() instanceof Delta.Composite commit && commit.isDelete())
        .isPresent();
  }

  /** Returns the commits from a creation up to a commit; none if they are many or have branches. */
  private List<LogEntry> shortHistory(Cid cid) {
    List<LogEntry> history = new ArrayList<>();
    LogEntry entry = transaction.commits().entry(cid).orElse(null);
    while (entry != null && entry.height() <= CREATION_DEPTH && entry.heads().size() <= 1) {
      history.addFirst(entry);
      if (entry.heads().isEmpty()) {
        return history;
      }
      entry = transaction.commits().entry(entry.heads().getFirst()).orElse(null);
    }
    return List.of();
  }

  private Problem problem(
      Notice cause, @Nullable DocId docId, String field, Cid commit, String detail) {
    return new Problem(
        cause,
        collection.name(),
        docId == null ? "" : docId.text(),
        field,
        commit.toString(),
        detail);
  }
}
