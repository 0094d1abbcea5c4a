package io.defradb.compare.run;

import io.defradb.compare.row.Row;
import io.defradb.compare.row.ValueHash;
import io.defradb.connect.source.filter.CollectionFilters;
import io.defradb.connect.source.offset.DerivedFeeds;
import io.defradb.connect.source.settings.ChangeFilter;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.snapshot.DocumentLookup.Found;
import io.defradb.connect.source.snapshot.DocumentLookup.State;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Decides about each document. A row is right if it shows the document as it was at the consistent
 * point, or has a commit that came later.
 */
final class Judge {
  private final List<SourceNode> nodes;
  private final List<String> columns;
  private final ChangeFilter filter;
  private final boolean hasValueFilter;
  private final boolean hasSnapshotFilter;
  private final boolean mayOmitValues;

  /**
   * A finding, and whether it is final. A finding that is not final can be the effect of a change
   * that is under way.
   */
  record Decision(Finding finding, boolean isFinal) {}

  /** The current state of a document at one node. {@code rowSeq} is that of the row's commit. */
  private record Answer(SourceNode node, Found found, long rowSeq) {
    State state() {
      return found.state();
    }

    Decision decide(Verdict verdict, String reason, boolean isFinal) {
      return new Decision(
          new Finding(found.docId(), verdict, reason, node.group(), state()), isFinal);
    }

    Decision accept(Verdict verdict) {
      return decide(verdict, "", true);
    }
  }

  Judge(String collection, List<SourceNode> nodes, List<String> columns) {
    this.nodes = nodes;
    this.columns = columns;
    SourceSettings settings = nodes.getFirst().collection().settings();
    this.filter = settings.filter();
    this.mayOmitValues = !settings.omissions().of(collection).isEmpty();
    this.hasValueFilter = CollectionFilters.of(filter.matching(), collection).isPresent();
    this.hasSnapshotFilter =
        CollectionFilters.of(settings.start().filters(), collection).isPresent();
  }

  /** Returns whether the row shows the document at the consistent point. It asks no node. */
  boolean isEqual(DocumentRows document) {
    Row row = document.row;
    return row != null
        && document.rowCount == 1
        && !differsAmongGroups(document)
        && document.expected.stream()
            .anyMatch(it ->
                hasCommit(row, it) && otherValues(row, it).isEmpty() && !mayLackMerge(row, it));
  }

  private boolean differsAmongGroups(DocumentRows document) {
    return document.expected.stream()
        .anyMatch(it -> !Arrays.equals(it.values(), document.expected.getFirst().values()));
  }

  /**
   * Decides about a DocID whose values differ between groups. The row is right if its group has the
   * commits of the others, as after a site has moved.
   */
  private Decision ofSeveralGroups(
      DocumentRows document, Row row, List<Answer> answers, Answer relevant)
      throws InterruptedException {
    List<Answer> holders =
        answers.stream().filter(it -> expectedAt(it, document).isPresent()).toList();
    if (holders.stream().anyMatch(it -> it.found().seq() > it.node().point())) {
      return relevant.accept(Verdict.NEWER); // a record for all groups may have been under way
    }
    List<String> commits = document.expected.stream().flatMap(it -> it.commits().stream()).toList();
    for (Answer holder : holders) {
      if (holder.node().collection().locate(commits).stream().allMatch(seq -> seq > 0)) {
        Row newest = expectedAt(holder, document).orElseThrow();
        return hasCommit(row, newest) && otherValues(row, newest).isEmpty()
            ? holder.accept(Verdict.EQUAL)
            : stale(row, newest, holder);
      }
    }
    String groups =
        holders.stream()
            .map(it -> it.node().group().isEmpty() ? "defradb.url" : it.node().group())
            .collect(Collectors.joining(" and "));
    String reason =
        "a collision: the groups "
            + groups
            + " have different documents with this DocID, which share one row. Make the site a part of the key";
    return new Decision(
        new Finding(document.docId, Verdict.STALE, reason, relevant.node().group(), State.UNKNOWN),
        false);
  }

  private static Optional<Row> expectedAt(Answer answer, DocumentRows document) {
    return document.expected.stream()
        .filter(it -> it.feed().equals(answer.node().collection().feedId()))
        .findFirst();
  }

  /** Returns whether the row is older than a concurrent commit whose values cannot be compared. */
  private boolean mayLackMerge(Row row, Row expected) {
    return expected.commits().size() > 1
        && (columns.isEmpty() || row.hasOmittedValues())
        && DerivedFeeds.nodeFeedId(row.feed()).equals(expected.feed())
        && row.seq() < expected.seq();
  }

  private boolean hasCommit(Row row, Row expected) {
    // If unchanged events are skipped, a row keeps its commit until a sent value changes.
    return expected.commits().contains(row.cid())
        || (filter.isUnchangedSkipped() && !columns.isEmpty());
  }

  private List<String> otherValues(Row row, Row expected) {
    return IntStream.range(0, columns.size())
        .filter(i ->
            row.values()[i] != expected.values()[i]
                && !(mayOmitValues && row.values()[i] == ValueHash.OMITTED))
        .mapToObj(columns::get)
        .toList();
  }

  /** Asks the nodes about documents that are not equal, and returns a decision for each. */
  List<Decision> decide(List<DocumentRows> documents) throws InterruptedException {
    List<List<Answer>> byNode = new ArrayList<>();
    for (SourceNode node : nodes) {
      byNode.add(ask(node, documents));
    }
    List<Decision> decisions = new ArrayList<>();
    for (int i = 0; i < documents.size(); i++) {
      int position = i;
      DocumentRows document = documents.get(i);
      List<Answer> answers = byNode.stream().map(it -> it.get(position)).toList();
      Answer answer = Collections.min(answers, mostRelevantFirst(document));
      Row row = document.row;
      if (row == null) {
        decisions.add(withoutRow(document, answer));
      } else if (document.rowCount == 1 && differsAmongGroups(document)) {
        decisions.add(ofSeveralGroups(document, row, answers, answer));
      } else {
        decisions.add(withRow(document, row, answer));
      }
    }
    return decisions;
  }

  private static List<Answer> ask(SourceNode node, List<DocumentRows> documents)
      throws InterruptedException {
    List<Found> found = node.collection().find(documents.stream().map(it -> it.docId).toList());
    List<Answer> answers = new ArrayList<>();
    List<Integer> foreign = new ArrayList<>();
    List<String> cids = new ArrayList<>();
    for (int i = 0; i < documents.size(); i++) {
      Row row = documents.get(i).row;
      boolean isOwn = row != null && node.collection().isOwnFeed(row.feed());
      answers.add(new Answer(node, found.get(i), row != null && isOwn ? row.seq() : 0));
      if (row != null && !isOwn && found.get(i).seq() > node.point() && isCid(row.cid())) {
        foreign.add(i);
        cids.add(row.cid());
      }
    }
    if (!cids.isEmpty() && node.collection().settings().node().hasHubs()) {
      List<Long> seqs = node.collection().locate(cids); // The source reads another hub.
      for (int i = 0; i < seqs.size(); i++) {
        answers.set(foreign.get(i), new Answer(node, found.get(foreign.get(i)), seqs.get(i)));
      }
    }
    return answers;
  }

  /** Returns whether a string has the form of a commit's CID. A node rejects other strings. */
  private static boolean isCid(String text) {
    return text.matches("bafyrei[a-h][a-z2-7]{51}");
  }

  /** Prefers the hub group that has had the document, and then the one that knows most about it. */
  private static Comparator<Answer> mostRelevantFirst(DocumentRows document) {
    Row row = document.row;
    return Comparator.comparing((Answer it) -> expectedAt(it, document).isEmpty())
        .thenComparing(it -> it.state() == State.UNKNOWN || it.state() == State.ABSENT)
        .thenComparing(it -> it.state() != State.DELETED) // The former group of a site has a copy.
        .thenComparing(it -> row == null || !it.node().collection().continuesFeed(row.feed()))
        .thenComparing(Answer::state);
  }

  /** Decides about a document without a row that the snapshot or a marker names. */
  private Decision withoutRow(DocumentRows document, Answer now) throws InterruptedException {
    boolean isInSnapshot = !document.expected.isEmpty();
    boolean hasChanged = now.found().seq() > now.node().point();
    boolean isNewer =
        switch (now.state()) {
          case DELETED, ERASED, ABSENT -> true;
          case PRESENT ->
              hasValueFilter
                  && (hasChanged || !isInSnapshot)
                  && !now.node().collection().passesFilters(now.found().docId());
          case EVICTED -> hasChanged && !isInSnapshot;
          case UNKNOWN -> false;
        };
    if (isNewer) {
      return now.accept(Verdict.NEWER);
    }
    boolean isEvicted = now.state() != State.PRESENT;
    boolean needsRow =
        !isEvicted || (isInSnapshot && !hasChanged) || (now.found().isLive() && !hasValueFilter);
    if (!needsRow) { // A marker has no values, and older markers omit deletes.
      String cause = hasValueFilter ? "deleted or filtered out" : "deleted";
      return now.decide(
          Verdict.UNVERIFIABLE, "evicted without a row, which is right if it was " + cause, false);
    }
    String reason = "the table has no row" + (isEvicted ? ", and the node has evicted it" : "");
    return hasSnapshotFilter
        ? excused(now, "snapshot.filter")
        : differs(now, Verdict.MISSING, "c", reason);
  }

  private Decision withRow(DocumentRows document, Row row, Answer now) {
    if (document.rowCount > 1) {
      return hasNoTrace(row, now) || now.state() == State.EVICTED
          ? now.decide(Verdict.STALE, document.rowCount + " rows that may be the only copy", false)
          : now.decide(Verdict.SURPLUS, document.rowCount + " rows for one document", false);
    }
    if (isNewer(row, now)) {
      return now.accept(Verdict.NEWER);
    }
    return switch (now.state()) {
      case ERASED -> now.decide(Verdict.SURPLUS, "the document was erased", false);
      case DELETED -> differs(now, Verdict.SURPLUS, "d", "the document was deleted");
      case EVICTED -> ofEvicted(document, row, now);
      case PRESENT -> ofPresent(document, row, now);
      case UNKNOWN, ABSENT -> ofUnknown(document, row, now);
    };
  }

  private static boolean isNewer(Row row, Answer now) {
    Found found = now.found();
    long point = now.node().point();
    return found.seq() > point
        && now.state() != State.EVICTED
        && ((now.state() == State.PRESENT && found.heads().contains(row.cid()))
            || (now.rowSeq() > point && now.rowSeq() <= found.seq()));
  }

  private Decision ofPresent(DocumentRows document, Row row, Answer now) {
    if (!document.expected.isEmpty()) {
      return stale(row, document.expected.getFirst(), now);
    }
    if (hasValueFilter || !filter.hasDocument(document.docId)) {
      return differs(now, Verdict.SURPLUS, "d", "the source's filters exclude the document");
    }
    // The document has become visible after the consistent point, by a grant or from a keeper.
    return now.found().heads().contains(row.cid())
        ? now.accept(Verdict.NEWER)
        : differs(now, Verdict.STALE, "u", otherCommit(row, now.found().heads()));
  }

  private Decision stale(Row row, Row expected, Answer now) {
    if (!hasCommit(row, expected)) {
      return filter.isUnchangedSkipped()
          ? excused(now, "skip.messages.without.change")
          : differs(now, Verdict.STALE, "u", otherCommit(row, expected.commits()));
    }
    if (otherValues(row, expected).isEmpty()) {
      return now.decide(Verdict.UNVERIFIABLE, "the row may lack a concurrent commit", false);
    }
    String reason =
        expected.values()[0] == ValueHash.UNFIT
            ? "the document does not fit the table's columns"
            : "other values in " + String.join(", ", otherValues(row, expected));
    return expected.commits().equals(row.commits())
        ? now.decide(Verdict.STALE, reason, false)
        : differs(now, Verdict.STALE, "u", reason);
  }

  private Decision ofEvicted(DocumentRows document, Row row, Answer now) {
    List<String> heads = now.found().heads();
    if (!heads.contains(row.cid())) {
      return filter.isUnchangedSkipped()
          ? excused(now, "skip.messages.without.change")
          : differs(now, Verdict.STALE, "u", otherCommit(row, heads) + ", and has evicted it");
    }
    if (document.expected.stream().anyMatch(it -> it.commits().equals(heads))) {
      return stale(row, document.expected.getFirst(), now); // Its values were read before it went.
    }
    return heads.size() == 1 || now.rowSeq() >= now.found().seq()
        ? now.accept(Verdict.EVICTED)
        : now.decide(
            Verdict.UNVERIFIABLE, "evicted with concurrent commits that the row may lack", false);
  }

  private Decision ofUnknown(DocumentRows document, Row row, Answer now) {
    if (!hasNoTrace(row, now)) {
      return differs(now, Verdict.SURPLUS, "d", "the node has no such document for the source");
    }
    if (!document.expected.isEmpty()) {
      return stale(row, document.expected.getFirst(), now);
    }
    return now.node().collection().continuesFeed(row.feed())
        ? now.decide(Verdict.UNVERIFIABLE, "the node may have evicted or lost it", true)
        : now.decide(
            Verdict.UNVERIFIABLE,
            "from the feed " + row.feed() + " of another node; if that is gone, see --lost-feeds",
            false);
  }

  /** Returns whether the row may be the last copy of a document that no node knows any more. */
  private static boolean hasNoTrace(Row row, Answer now) {
    return now.state() == State.UNKNOWN
        || (now.state() == State.ABSENT && !now.node().collection().continuesFeed(row.feed()));
  }

  private static String otherCommit(Row row, List<String> heads) {
    return "the row has the commit " + row.cid() + ", the node has " + String.join(" and ", heads);
  }

  /** Returns a difference, unless the source omits the operation that would have prevented it. */
  private Decision differs(Answer now, Verdict verdict, String operation, String reason) {
    if (filter.skippedOps().contains(operation)) {
      return excused(now, "skipped.operations");
    }
    return filter.origins().isEmpty()
        ? now.decide(verdict, reason, false)
        : excused(now, "the filter of origins");
  }

  private static Decision excused(Answer now, String setting) {
    return now.decide(Verdict.UNVERIFIABLE, "differs, which " + setting + " can cause", false);
  }
}
