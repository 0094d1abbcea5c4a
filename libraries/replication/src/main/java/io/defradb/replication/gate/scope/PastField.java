package io.defradb.replication.gate.scope;

import io.defradb.crdt.Counter;
import io.defradb.crdt.CrdtType;
import io.defradb.crdt.Delta;
import io.defradb.crdt.LwwRegister;
import io.defradb.dag.Block;
import io.defradb.db.Transaction;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.log.LogEntry;
import io.defradb.document.FieldKind;
import io.defradb.document.ReceivedValueValidator;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionField;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;

/** Undoes the changes of one field in the reverse order of the log. Not thread-safe. */
final class PastField {
  private final Transaction transaction;
  private final CollectionField field;
  private final FieldKind kind;
  private final Set<Cid> seen = new HashSet<>();

  /** Remaining changes, the newest first. Every other remaining change is an ancestor of one. */
  private final PriorityQueue<Change> frontier =
      new PriorityQueue<>(Comparator.comparingLong(Change::seq).reversed());

  private Value value;
  private int undone;
  private boolean isCut;

  private record Change(long seq, Cid cid, Block block) {}

  PastField(Transaction transaction, CollectionField field, Value current, List<Cid> heads) {
    this.transaction = transaction;
    this.field = field;
    this.kind = StoredFields.kind(field);
    this.value = current;
    heads.forEach(this::add);
  }

  /**
   * Adds a block. A cut block can be stored again as a pending one, which has no log entry. The Go
   * node also lists blocks of other fields as parents.
   */
  private void add(Cid cid) {
    if (seen.add(cid)) {
      Block block = transaction.commits().block(cid).orElse(null);
      LogEntry entry = transaction.commits().entry(cid).orElse(null);
      if (block == null || entry == null) {
        isCut = true;
      } else if (block.delta() instanceof Delta.Field delta
          && delta.fieldName().equals(field.name())) {
        frontier.add(new Change(entry.seq(), cid, block));
      }
    }
  }

  Value value() {
    return value;
  }

  /** Returns the value that the newest remaining change has written, even if it has lost. */
  Value lastWritten() {
    return frontier.isEmpty() || field.crdt().isCounter()
        ? value
        : decode(data(frontier.element()));
  }

  /** Returns the sequence number of the newest remaining change; 0 if there is none. */
  long lastChange() {
    return frontier.isEmpty() ? 0 : frontier.element().seq;
  }

  /** Returns whether retention has removed a change, so that the value is unknown. */
  boolean isCut() {
    return isCut;
  }

  int countUndone() {
    return undone;
  }

  /** Undoes the changes of a log entry and of all later ones. */
  void rewindBefore(long seq) {
    while (lastChange() >= seq) {
      Change change = frontier.remove();
      undone++;
      change.block.heads().forEach(this::add);
      if (frontier.isEmpty()) {
        value = Value.NULL;
      } else if (field.crdt().isCounter()) {
        value = Counter.add(CrdtType.PN_COUNTER, kind, value, negated(decode(data(change))));
      } else {
        value = decode(winner());
      }
    }
  }

  private Bytes winner() {
    long priority = 0;
    Bytes data = ValueCbor.NULL;
    for (Change change : frontier) {
      Bytes other = data(change);
      if (LwwRegister.wins(priority, data, change.block.delta().priority(), other)) {
        priority = change.block.delta().priority();
        data = other;
      }
    }
    return data;
  }

  private Bytes data(Change change) {
    return ReceivedValueValidator.orNull(kind, transaction.merger().value(change.cid));
  }

  private Value decode(Bytes data) {
    return ValueCbor.decode(kind, data);
  }

  private static Value negated(Value amount) {
    return switch (amount) {
      case Value.Int(long number) -> new Value.Int(-number);
      case Value.Float32(float number) -> new Value.Float32(-number);
      case Value.Float64(double number) -> new Value.Float64(-number);
      default -> amount;
    };
  }
}
