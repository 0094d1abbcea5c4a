package io.defradb.db.retention.summary;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.db.BlockMerger;
import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.keys.Head;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.log.LogEntry;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.document.FieldKind;
import io.defradb.document.ReceivedValueValidator;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Divides the Int counters of a stored document into their series. It continues the sums that were
 * stored with the document's cut, so it reads each block once.
 */
public record CounterSums(CommitReader commits, BlockMerger merger, CollectionVersion collection) {
  /** Reads in a transaction. */
  public CounterSums(Transaction transaction, CollectionVersion collection) {
    this(transaction.commits(), transaction.merger(), collection);
  }

  /** An increment as its series counts it. */
  record Increment(Bytes series, long height, long amount) {}

  /** Returns whether a field has a {@link CounterSum}. Blocks of Float counters are never cut. */
  public static boolean isSummed(CollectionField field) {
    return field.crdt().isCounter() && !StoredFields.isFloatCounter(field);
  }

  /** Returns the sums by the names of their fields. */
  public Map<String, CounterSum> of(DocumentRecord record, @Nullable HistoryCut cut) {
    Map<String, CounterSum> sums = new TreeMap<>();
    for (CollectionField field : collection.fields()) {
      DocumentRecord.Field stored =
          isSummed(field)
              ? record.fields().get(StoredFields.number(collection, field.name()))
              : null;
      if (stored != null) {
        Bytes known = cut == null ? null : cut.sums().get(field.name());
        sums.put(
            field.name(),
            sum(field.name(), stored, known == null ? CounterSum.NONE : CounterSum.decode(known)));
      }
    }
    return sums;
  }

  /** Returns sums in the form of {@link HistoryCut#sums}. */
  public static Map<String, Bytes> encode(Map<String, CounterSum> sums) {
    Map<String, Bytes> encoded = new TreeMap<>();
    sums.forEach((name, sum) -> encoded.put(name, sum.encode()));
    return encoded;
  }

  private CounterSum sum(String name, DocumentRecord.Field field, CounterSum known) {
    long total = amount(field.value());
    Map<Bytes, CounterSum.Part> parts = addBlocks(name, field.heads(), known);
    boolean isComplete =
        parts != null && parts.values().stream().mapToLong(CounterSum.Part::sum).sum() == total;
    return new CounterSum(total, field.priority(), isComplete ? parts : null);
  }

  /** Returns {@code null} if the series are too many, or if one has two branches. */
  private @Nullable Map<Bytes, CounterSum.Part> addBlocks(
      String name, List<Head> heads, CounterSum known) {
    if (known.parts() == null) {
      return null;
    }
    Map<Bytes, CounterSum.Part> parts = new TreeMap<>(known.parts());
    Map<Bytes, Long> lowest = new HashMap<>();
    // The highest block comes first, so each block is reached before it is visited.
    var open =
        new TreeMap<Head, Block>(Comparator.comparingLong(Head::height).thenComparing(Head::cid));
    heads.forEach(head -> reach(name, head.cid(), open));
    while (!open.isEmpty()) {
      Map.Entry<Head, Block> next = open.pollLastEntry();
      Increment increment = increment(next.getKey().cid(), next.getValue());
      if (!known.includes(increment.series, increment.height)) {
        Long above = lowest.put(increment.series, increment.height);
        if ((above != null && above == increment.height) || parts.size() > CounterSum.PARTS_MAX) {
          return null;
        }
        parts.merge(
            increment.series,
            new CounterSum.Part(1, increment.height, increment.amount),
            (old, one) ->
                new CounterSum.Part(
                    old.count() + 1, Math.max(old.height(), one.height()), old.sum() + one.sum()));
        next.getValue().heads().forEach(parent -> reach(name, parent, open));
      }
    }
    return parts;
  }

  /** Ignores a cut block, and the blocks of other fields that the Go node lists as parents. */
  private void reach(String name, Cid cid, Map<Head, Block> open) {
    commits
        .block(cid)
        .filter(
            block -> block.delta() instanceof Delta.Counter delta && delta.fieldName().equals(name))
        .ifPresent(block -> open.put(new Head(cid, block.delta().priority()), block));
  }

  /** Reads an applied block of a counter. */
  Increment increment(Cid cid, Block block) {
    var delta = (Delta.Counter) block.delta();
    return new Increment(
        CounterSum.series(cid, delta, () -> commits.entry(cid).map(LogEntry::signer).orElse("")),
        delta.priority(),
        amount(block.encryption() == null ? delta.data() : merger.value(cid)));
  }

  private static long amount(Bytes cbor) {
    return ValueCbor.decode(FieldKind.INT, ReceivedValueValidator.orNull(FieldKind.INT, cbor))
            instanceof Value.Int number
        ? number.value()
        : 0;
  }
}
