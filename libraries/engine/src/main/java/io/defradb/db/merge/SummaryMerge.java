package io.defradb.db.merge;

import io.defradb.crdt.Counter;
import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.dag.SealedBlocks;
import io.defradb.db.BlockMerger;
import io.defradb.db.CommitAdmission;
import io.defradb.db.CommitReader;
import io.defradb.db.DocumentSummary;
import io.defradb.db.MergeOutcome;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.apply.ApplyContext;
import io.defradb.db.apply.DeltaCipher;
import io.defradb.db.apply.HeadSet;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.keys.Head;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.local.LocalState;
import io.defradb.db.log.LogEntry;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.marker.ForgottenCommits;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.db.retention.summary.CounterSum;
import io.defradb.db.retention.summary.CounterSums;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Merges a peer's summary into a document, when the commits between the two states are cut.
 * Registers and deletions come from the commits that the summary names, and counters from their
 * {@link CounterSum}s. Afterwards the document's history counts as cut up to the summary. Use an
 * instance once.
 */
final class SummaryMerge {
  /** Far above any real height, which a summary cannot prove, and far below an overflow. */
  private static final long HEIGHT_MAX = 1L << 48;

  private final BlockMerger merger;
  private final CommitReader reader;
  private final LocalState local;
  private final MergeContext context;
  private final MergeSource source;
  private final ApplyContext target;
  private final CollectionVersion collection;
  private final DocId docId;
  private final DocumentSummary summary;
  private final DocumentMarkers markers;
  private final MergedDocument document;
  private final DocumentRecord record;
  private final Set<String> floatCounters;

  SummaryMerge(
      BlockMerger merger,
      CommitReader reader,
      LocalState local,
      MergeContext context,
      ApplyContext target,
      CollectionVersion collection,
      DocId docId,
      DocumentSummary summary) {
    this.merger = merger;
    this.reader = reader;
    this.local = local;
    this.context = context;
    this.source = context.source();
    this.target = target;
    this.collection = collection;
    this.docId = docId;
    this.summary = summary;
    this.markers = target.markers().of(collection.collectionId(), docId);
    this.document = new MergedDocument(context, target, collection, docId);
    this.record = document.state().record();
    this.floatCounters =
        collection.fields().stream()
            .filter(StoredFields::isFloatCounter)
            .map(CollectionField::name)
            .collect(Collectors.toSet());
  }

  MergeOutcome run(Set<Cid> fetched, CommitAdmission admission, Runnable onInexact) {
    Set<Cid> missingKeys = missingKeys(fetched);
    if (!missingKeys.isEmpty()) {
      return new MergeOutcome.MissingKeys(missingKeys, 0);
    }
    HistoryCut cut = markers.cut();
    if (cut == null && summary.heads().stream().allMatch(source::isApplied)) {
      return new MergeOutcome.Applied(0, List.of(), List.of());
    }
    endEviction();
    SummarizedState own = ownState(cut);
    SummarizedState theirs = theirState();
    List<Head> heads = new SummarizedHeads(source, this::signer).merge(own, theirs);
    boolean isConcurrent = !theirs.heads().containsAll(heads);
    List<PlannedCommit> commits = select(own, heads);
    Map<String, CounterSum> sums = mergeSums(own, theirs, onInexact);
    List<String> changed =
        sums.keySet().stream().filter(name -> !own.sum(name).equals(sums.get(name))).toList();

    var offered =
        new SummarizedCommits(
            context,
            target,
            collection,
            docId,
            commits,
            changed,
            !summary.included().isEmpty() || hasUnlinkedHead(own, theirs, commits),
            merger.record(collection, docId),
            record,
            isFromSender(own.heads()));
    List<MergeOutcome.Refusal> refusals = offered.refusals(admission, summary.heads().getFirst());
    if (!refusals.isEmpty()) {
      return new MergeOutcome.Refused(new MergeOutcome.Applied(0, List.of(), List.of()), refusals);
    }
    List<Cid> first =
        own.heads().isEmpty()
            ? commits.stream().limit(1).map(PlannedCommit::cid).toList()
            : FirstCommit.entry(reader, document.state().heads().cids(), cut)
                .map(LogEntry::cid)
                .stream()
                .toList();
    apply(commits, sums, isConcurrent);
    if (record.heads().isEmpty()) {
      throw MergeSource.fault("a summary without commits");
    }
    record.setHeads(heads.isEmpty() ? own.heads() : heads);
    if (!commits.isEmpty()) {
      keepHighestFieldHeads();
    }
    List<DefraException> violations = new ArrayList<>();
    document.store(violations::add);
    admission.requireApplicable(offered); // a filter tests the result
    storeCut(cut, theirs, sums, first, displaced(cut, own));
    dropPendingBlocks();
    return new MergeOutcome.Applied(commits.size(), List.of(), violations);
  }

  /** Returns whether the summary raises a field by a block that none of the commits has written. */
  private static boolean hasUnlinkedHead(
      SummarizedState own, SummarizedState theirs, List<PlannedCommit> commits) {
    Set<DagLink> links =
        commits.stream().flatMap(it -> it.block().links().stream()).collect(Collectors.toSet());
    return theirs.fields().entrySet().stream()
        .anyMatch(field ->
            field.getValue().stream()
                .filter(head -> head.height() > own.height(field.getKey()))
                .anyMatch(head -> !links.contains(new DagLink(field.getKey(), head.cid()))));
  }

  private Set<Cid> missingKeys(Set<Cid> fetched) {
    return fetched.stream()
        .filter(cid -> BlockCodec.isCommit(source.requireRaw(cid).unsafeArray()))
        .map(source::requireBlock)
        .filter(block -> !SealedBlocks.isSealed(block) && !source.hasKey(block.encryption()))
        .map(block -> Objects.requireNonNull(block.encryption()))
        .collect(Collectors.toSet());
  }

  /** Lets an evicted document return, if the summary includes its state. */
  private void endEviction() {
    Eviction eviction = markers.eviction();
    if (eviction != null) {
      if (!eviction.isReturning() || !summary.included().keySet().containsAll(eviction.heads())) {
        throw ForgottenCommits.of(markers).waitsForKeeper();
      }
      document.applier().logAsReturn(eviction.heads().containsAll(summary.heads()));
      source.pruned().endReturn(collection, markers, eviction);
    }
  }

  private SummarizedState ownState(@Nullable HistoryCut cut) {
    Map<String, List<Head>> fields = new TreeMap<>();
    for (CollectionField field : collection.fields()) {
      DocumentRecord.Field stored = record.fields().get(number(field.name()));
      if (stored != null) {
        fields.put(field.name(), stored.heads());
      }
    }
    return new SummarizedState(
        cut != null,
        record.heads(),
        fields,
        new CounterSums(reader, merger, collection).of(record, cut),
        floatCounters,
        signers(record.heads()),
        source::isApplied);
  }

  private SummarizedState theirState() {
    var blocks =
        new FieldBlocks(
            context, collection, target.catalog().shortId(collection.collectionId()), docId);
    Map<String, List<Head>> fields = new TreeMap<>();
    Map<String, CounterSum> sums = new TreeMap<>();
    summary
        .fields()
        .forEach((name, field) -> {
          CollectionField known = collection.field(name).orElseThrow(() -> lacksField(name));
          field.heads().forEach(head -> blocks.requireField(name, delta(head)));
          fields.put(name, field.heads().stream().map(this::head).toList());
          if (CounterSums.isSummed(known)) {
            sums.put(name, open(field));
          }
        });
    List<Head> heads = summary.heads().stream().map(this::head).toList();
    return new SummarizedState(
        summary.isCut(),
        heads,
        fields,
        sums,
        floatCounters,
        signers(heads),
        cid ->
            summary.included().containsKey(cid)
                || summary.fields().values().stream()
                    .anyMatch(field -> field.heads().contains(cid)));
  }

  private static DefraException lacksField(String name) {
    return new DefraException(
        ErrorCode.UNAVAILABLE,
        "the receiving node lacks a field of a document whose history is cut. Add it there",
        "Field",
        name);
  }

  private CounterSum open(DocumentSummary.Field field) {
    Block first = source.requireBlock(field.heads().getFirst());
    return CounterSum.decode(
        Objects.requireNonNull(DeltaCipher.plain(target.overlay(), first, field.sum())));
  }

  private Head head(Cid cid) {
    long height = delta(cid).priority();
    if (height <= 0 || height > HEIGHT_MAX) {
      throw MergeSource.fault("the priority is too high");
    }
    return new Head(cid, height);
  }

  private Delta delta(Cid cid) {
    return source.requireBlock(cid).delta();
  }

  private Map<String, Long> signers(List<Head> heads) {
    return heads.stream()
        .collect(Collectors.toMap(head -> signer(head.cid()), Head::height, Math::max));
  }

  private String signer(Cid commit) {
    return Objects.requireNonNullElse(context.signer(commit, source.requireBlock(commit)), "");
  }

  /** Returns the commits to apply, the lowest first and deletions last. */
  private List<PlannedCommit> select(SummarizedState own, List<Head> heads) {
    Set<Cid> descendants = new HashSet<>(new HeadSet(own.heads()).cids());
    for (Cid cid : summary.recent()) {
      if (source.requireBlock(cid).heads().stream().anyMatch(descendants::contains)) {
        descendants.add(cid);
      }
    }
    var collections = new CommitCollections(target.catalog(), reader, context, collection, false);
    return Stream.concat(summary.commits().stream(), summary.recent().stream())
        .distinct()
        .map(this::head)
        .sorted(
            Comparator.comparing(
                    (Head head) -> SummarizedHeads.isDelete(source.requireBlock(head.cid())))
                .thenComparingLong(Head::height)
                .thenComparing(Head::cid))
        .filter(head -> {
          Block commit = source.requireBlock(head.cid());
          if (!(commit.delta() instanceof Delta.Composite delta && delta.docId().equals(docId))) {
            throw MergeSource.fault("a summary names a commit of another document");
          }
          return !source.isApplied(head.cid())
              && (own.heads().isEmpty()
                  || heads.contains(head)
                  || descendants.contains(head.cid())
                  || commit.links().stream().anyMatch(link -> isNeeded(link, own)));
        })
        .map(head -> {
          Block commit = source.requireBlock(head.cid());
          return new PlannedCommit(context, head.cid(), commit, collections.of(commit));
        })
        .toList();
  }

  /** Returns whether a block is a head of its field in the summary, and can change the field. */
  private boolean isNeeded(DagLink link, SummarizedState own) {
    DocumentSummary.Field field = summary.fields().get(link.name());
    return field != null
        && field.heads().contains(link.cid())
        && !source.isApplied(link.cid())
        && (floatCounters.contains(link.name())
            || delta(link.cid()).priority() >= own.height(link.name()));
  }

  private Map<String, CounterSum> mergeSums(
      SummarizedState own, SummarizedState theirs, Runnable onInexact) {
    Map<String, CounterSum> sums = new TreeMap<>(own.sums());
    theirs
        .sums()
        .forEach((name, their) -> {
          CounterSum before = own.sum(name);
          CounterSum merged = before.merge(their);
          // A counter that only grows rejects a smaller total, as it does a negative increment.
          Counter.add(
              collection.field(name).orElseThrow().crdt(),
              FieldKind.INT,
              Value.NULL,
              new Value.Int(merged.total() - before.total()));
          boolean mayHaveForked =
              before.differsInSigner(their)
                  && !own.includes(theirs, name)
                  && !theirs.includes(own, name);
          if ((mayHaveForked || !before.mergesExactly(their)) && !continues(own, name, their)) {
            onInexact.run();
          }
          sums.put(name, merged);
        });
    return sums;
  }

  /** Returns whether the sender has delivered this node's last increments, and has later ones. */
  private boolean continues(SummarizedState own, String name, CounterSum their) {
    return their.height() > own.height(name)
        && isFromSender(own.fields().getOrDefault(name, List.of()));
  }

  private boolean isFromSender(List<Head> heads) {
    return heads.stream()
        .allMatch(head ->
            reader.entry(head.cid()).filter(it -> it.origin().equals(target.origin())).isPresent());
  }

  /** Applies the commits. The counters get their totals with the last one that is no deletion. */
  private void apply(
      List<PlannedCommit> commits, Map<String, CounterSum> sums, boolean isConcurrent) {
    long updates =
        commits.stream().filter(commit -> !SummarizedHeads.isDelete(commit.block())).count();
    if (updates == 0 && !record.heads().isEmpty()) {
      Cid tip = record.heads().getFirst().cid();
      for (String name : sums.keySet()) {
        setTotals(Map.of(name, Objects.requireNonNull(sums.get(name))));
        document.applier().finishLate(tip, source.requireBlock(tip), name);
      }
    }
    for (int i = 0; i < commits.size(); i++) {
      PlannedCommit commit = commits.get(i);
      boolean isFinal = i >= updates - 1;
      LogEntry.Op op =
          document.applySummarized(
              commit.cid(),
              commit.block(),
              isConcurrent,
              () -> isFinal ? setTotals(sums) : List.of());
      if (op == LogEntry.Op.CREATE) {
        PlannedMerge.noteGeneration(local, collection, document);
      }
    }
  }

  /** Returns the names of the counters that have changed. */
  private List<String> setTotals(Map<String, CounterSum> sums) {
    List<String> changed = new ArrayList<>();
    sums.forEach((name, sum) -> {
      DocumentRecord.Field field = record.fields().get(number(name));
      if (field == null) {
        throw MergeSource.fault("a summary lacks the commit of a counter");
      }
      Bytes total = Bytes.wrap(ValueCbor.encode(FieldKind.INT, new Value.Int(sum.total())));
      if (!total.equals(field.value())) {
        record
            .fields()
            .put(number(name), new DocumentRecord.Field(total, field.priority(), field.heads()));
        changed.add(name);
      }
    });
    return changed;
  }

  /** A lower head may be an ancestor of a higher one, and decides nothing any more. */
  private void keepHighestFieldHeads() {
    for (String name : summary.fields().keySet()) {
      DocumentRecord.Field field = record.fields().get(number(name));
      if (field != null && !floatCounters.contains(name)) {
        long height = SummarizedState.height(field.heads());
        List<Head> highest =
            field.heads().stream().filter(head -> head.height() == height).toList();
        record
            .fields()
            .put(number(name), new DocumentRecord.Field(field.value(), field.priority(), highest));
      }
    }
  }

  /**
   * Returns {@link HistoryCut#displaced}, with the heads of this node that the merge has removed.
   */
  private Map<String, Cid> displaced(@Nullable HistoryCut before, SummarizedState own) {
    Map<String, Cid> displaced = new HashMap<>(before == null ? Map.of() : before.displaced());
    for (Map.Entry<String, List<Head>> field : own.fields().entrySet()) {
      List<Head> kept = Objects.requireNonNull(record.fields().get(number(field.getKey()))).heads();
      field.getValue().stream()
          .filter(head -> !kept.contains(head) && !own.sums().containsKey(field.getKey()))
          .filter(head -> reader.entry(head.cid()).filter(OwnCommits::isOwn).isPresent())
          .forEach(head -> displaced.put(field.getKey(), head.cid()));
    }
    return displaced;
  }

  /** Extends the cut over the summary, and makes the parents of later commits count as applied. */
  private void storeCut(
      @Nullable HistoryCut before,
      SummarizedState theirs,
      Map<String, CounterSum> sums,
      List<Cid> first,
      Map<String, Cid> displaced) {
    Map<String, Long> horizon = new HashMap<>(before == null ? Map.of() : before.horizon());
    Map<Cid, Long> included = new HashMap<>(summary.included());
    horizon.merge("", SummarizedState.height(theirs.heads()), Math::max);
    theirs.heads().forEach(head -> included.put(head.cid(), head.height()));
    theirs
        .fields()
        .forEach((name, heads) -> {
          if (!floatCounters.contains(name)) {
            horizon.merge(name, theirs.height(name), Math::max);
            heads.forEach(head -> included.put(head.cid(), head.height()));
          }
        });
    theirs.sums().values().forEach(sum -> included.putAll(sum.singleBlocks()));
    // The summary may include blocks that were new. Without a cut, all are from an earlier copy.
    markers.deleteFingerprints(height -> before == null || height == DocumentMarkers.NEW);
    included.forEach((cid, height) -> {
      if (height > 0 && height <= HEIGHT_MAX && !source.isApplied(cid)) {
        markers.putFingerprint(cid, height);
      }
    });
    // Another first entry makes the verdicts void that a keeper is about to give.
    long firstSeq = before == null ? record.lastSeq() : before.firstSeq() + 1;
    markers.put(
        new HistoryCut(
            firstSeq,
            horizon,
            List.of(),
            0,
            before == null || before.isDelivered(),
            first,
            CounterSums.encode(sums),
            true,
            displaced));
  }

  /** Deletes the blocks below the summary that earlier attempts have stored. */
  private void dropPendingBlocks() {
    Deque<Cid> open = new ArrayDeque<>();
    for (Cid head : summary.heads()) {
      open.add(head);
      open.addAll(source.requireBlock(head).below());
    }
    while (!open.isEmpty()) {
      Cid cid = open.remove();
      if (source.isPending(cid)) {
        if (BlockCodec.isCommit(source.requireRaw(cid).unsafeArray())) {
          open.addAll(source.requireBlock(cid).below());
        }
        merger.drop(cid);
      }
    }
  }

  private int number(String name) {
    return StoredFields.number(collection, name);
  }
}
