package io.defradb.db.retention.summary;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.dag.EncryptionBlock;
import io.defradb.db.CommitReader;
import io.defradb.db.DocumentSummary;
import io.defradb.db.Transaction;
import io.defradb.db.apply.DeltaCipher;
import io.defradb.db.apply.HeadSet;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.log.LogEntry;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes a stored document. It begins with the current state, and undoes the newest commits for
 * as long as the receiver can merge them one by one, so that the summary replaces little history.
 * Use an instance once.
 */
public final class SummaryReader {
  private static final int RECENT_MAX = 1_024;

  private final Transaction transaction;
  private final CommitReader commits;
  private final CollectionVersion collection;
  private final SummaryRequest request;
  private final CounterSums counters;
  private final Set<Cid> asked;
  private final Set<Cid> undone = new HashSet<>();

  /** The heads of the state, by their log entries. */
  private final TreeMap<Long, LogEntry> heads = new TreeMap<>();

  private final Map<String, Set<Cid>> fieldHeads = new TreeMap<>();
  private final Map<String, Long> totals = new HashMap<>();
  private final Map<String, Map<Bytes, CounterSum.Part>> parts = new HashMap<>();

  /** Prepares the response to a request. */
  public SummaryReader(
      Transaction transaction, CollectionVersion collection, SummaryRequest request) {
    this.transaction = transaction;
    this.commits = transaction.commits();
    this.collection = collection;
    this.request = request;
    this.counters = new CounterSums(transaction, collection);
    this.asked = Set.copyOf(request.blocks());
  }

  /** Returns the error for a document of which this node has no summary to give. */
  public static DefraException unavailable() {
    return new DefraException(ErrorCode.BLOCK_NOT_FOUND, "the peer has no summary of the document");
  }

  /**
   * Returns the summary. Throws {@link #unavailable}.
   *
   * @param first the commits that have created the document, if they are known
   * @param lastSeq the state includes no later log entry
   */
  public DocumentSummary read(List<LogEntry> first, long lastSeq) {
    DocId docId = request.docId();
    DocumentMarkers markers = transaction.markers().of(collection.collectionId(), docId);
    DocumentRecord record = transaction.merger().record(collection, docId);
    HistoryCut cut = markers.cut();
    if (record == null
        || markers.eviction() != null
        || (cut == null && !request.isCut())
        || !transaction.merger().unappliedFields(collection, docId).isEmpty()) {
      throw unavailable();
    }
    begin(record, cut);
    while (heads.lastKey() > lastSeq || newest().height() > request.height()) {
      if (mayHideFieldHeads(cut) || !undoNewest()) {
        break;
      }
    }
    if (heads.lastKey() > lastSeq) {
      throw unavailable();
    }
    return summary(first, cut != null, markers);
  }

  private void begin(DocumentRecord record, @Nullable HistoryCut cut) {
    record.heads().forEach(head -> addTo(heads, head.cid()));
    for (CollectionField field : collection.fields()) {
      DocumentRecord.Field stored =
          record.fields().get(StoredFields.number(collection, field.name()));
      if (stored != null) {
        fieldHeads.put(field.name(), new TreeSet<>(new HeadSet(stored.heads()).cids()));
      }
    }
    counters
        .of(record, cut)
        .forEach((name, sum) -> {
          totals.put(name, sum.total());
          if (sum.parts() != null) {
            parts.put(name, new TreeMap<>(sum.parts()));
          }
        });
  }

  private LogEntry newest() {
    return heads.lastEntry().getValue();
  }

  /**
   * Returns whether the newest commit may have come in a summary, alongside another branch. That
   * merge has kept only the highest heads of the fields, so the state before it is unknown.
   */
  private boolean mayHideFieldHeads(@Nullable HistoryCut cut) {
    return heads.size() > 1
        && cut != null
        && cut.isSummarized()
        && cut.covers(block(cid(newest())).delta());
  }

  private void addTo(Map<Long, LogEntry> entries, Cid commit) {
    commits.entry(commit).ifPresent(entry -> entries.put(entry.seq(), entry));
  }

  /** Returns false if the commit is a first one, or if one of the blocks before it was cut. */
  private boolean undoNewest() {
    LogEntry entry = newest();
    Map<DagLink, Block> changes = new LinkedHashMap<>();
    for (DagLink link : block(cid(entry)).links()) {
      // Concurrent commits can share a field block, which is stored with the first of them.
      if (commits.entry(link.cid()).filter(holder -> holder.seq() == entry.seq()).isPresent()) {
        changes.put(link, block(link.cid()));
      }
    }
    if (entry.heads().isEmpty()
        || Stream.concat(
                entry.heads().stream(),
                changes.values().stream().flatMap(change -> change.heads().stream()))
            .anyMatch(parent -> commits.entry(parent).isEmpty())) {
      return false;
    }
    heads.pollLastEntry();
    entry.heads().forEach(parent -> addTo(heads, parent));
    noteUndone(cid(entry));
    changes.forEach(this::undo);
    return true;
  }

  private void undo(DagLink link, Block change) {
    noteUndone(link.cid());
    String name = link.name();
    Set<Cid> own = fieldHeads.get(name);
    if (own == null) {
      return;
    }
    own.remove(link.cid());
    change.heads().stream()
        .filter(parent -> HistoryCut.chain(block(parent).delta()).equals(name))
        .forEach(own::add);
    if (totals.containsKey(name) && change.delta() instanceof Delta.Counter) {
      CounterSums.Increment increment = counters.increment(link.cid(), change);
      totals.merge(name, -increment.amount(), Long::sum);
      Map<Bytes, CounterSum.Part> series = parts.get(name);
      if (series != null) {
        series.computeIfPresent(
            increment.series(),
            (same, part) ->
                part.count() == 1
                    ? null
                    : new CounterSum.Part(
                        part.count() - 1, increment.height() - 1, part.sum() - increment.amount()));
      }
    }
  }

  private void noteUndone(Cid block) {
    if (asked.contains(block)) {
      undone.add(block);
    }
  }

  private DocumentSummary summary(List<LogEntry> first, boolean isCut, DocumentMarkers markers) {
    Set<Cid> named = new TreeSet<>();
    first.stream().filter(it -> it.seq() <= heads.lastKey()).forEach(it -> named.add(cid(it)));
    Map<String, DocumentSummary.Field> fields = new TreeMap<>();
    fieldHeads.forEach((name, own) -> {
      own.forEach(head -> named.add(cid(commits.entry(head).orElseThrow())));
      if (!own.isEmpty()) {
        fields.put(name, new DocumentSummary.Field(List.copyOf(own), sum(name, own)));
      }
    });
    List<Cid> own = heads.values().stream().map(SummaryReader::cid).toList();
    named.addAll(own);
    Map<Cid, Long> included = new TreeMap<>();
    for (Cid block : asked) {
      long height =
          commits.entry(block).filter(entry -> request.docId().equals(entry.docId())).isPresent()
              ? commits.block(block).map(found -> found.delta().priority()).orElse(0L)
              : isCut ? markers.fingerprint(block) : 0;
      if (height > 0 && !undone.contains(block)) {
        included.put(block, height);
      }
    }
    return new DocumentSummary(isCut, own, fields, List.copyOf(named), recent(), included);
  }

  /** Lists the newest commits of the state that descend from blocks of the request. */
  private List<Cid> recent() {
    var open = new TreeMap<>(heads);
    Deque<LogEntry> visited = new ArrayDeque<>();
    while (!open.isEmpty() && visited.size() < RECENT_MAX) {
      LogEntry entry = open.pollLastEntry().getValue();
      visited.push(entry);
      entry.heads().forEach(parent -> addTo(open, parent));
    }
    Set<Cid> recent = new LinkedHashSet<>();
    for (LogEntry entry : visited) {
      if (entry.heads().stream().anyMatch(it -> asked.contains(it) || recent.contains(it))) {
        recent.add(cid(entry));
      }
    }
    return List.copyOf(recent);
  }

  private Bytes sum(String name, Set<Cid> own) {
    Long total = totals.get(name);
    if (total == null) {
      return Bytes.EMPTY;
    }
    long height = own.stream().mapToLong(head -> block(head).delta().priority()).max().orElse(0);
    Bytes plain = new CounterSum(total, height, parts.get(name)).encode();
    Cid encryption = block(own.iterator().next()).encryption();
    if (encryption == null) {
      return plain;
    }
    Bytes key = Objects.requireNonNull(transaction.merger().key(encryption));
    return DeltaCipher.seal(EncryptionBlock.decode(key.unsafeArray()).key(), plain);
  }

  private Block block(Cid cid) {
    return commits.block(cid).orElseThrow(SummaryReader::unavailable);
  }

  private static Cid cid(LogEntry entry) {
    return Objects.requireNonNull(entry.cid());
  }
}
