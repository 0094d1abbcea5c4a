package io.defradb.db.account;

import io.defradb.db.account.AccountEntry.State;
import io.defradb.db.local.Codec;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The stored form of an {@link AccountEntry}.
 *
 * @param named the first {@link AccountStore#NAMED_MAX} documents
 * @param unnamed the number of further documents
 * @param isAcknowledged whether an operator has acknowledged these documents
 * @param acknowledgedSeq the end of the log at the last acknowledgement, or a higher number; 0 =
 *     there was none
 */
record StoredEntry(
    State state, List<DocId> named, long unnamed, boolean isAcknowledged, long acknowledgedSeq) {
  static final Codec<StoredEntry> CODEC =
      new Codec<>(StoredEntry::write, StoredEntry::read).after(1);

  static StoredEntry empty(State state) {
    return new StoredEntry(state, List.of(), 0, false, 0);
  }

  long count() {
    return named.size() + unnamed;
  }

  /** Returns the entry without documents. */
  StoredEntry cleared() {
    return new StoredEntry(state, List.of(), 0, false, acknowledgedSeq);
  }

  /** Adds {@code count} documents, of which {@code docIds} are some or all. */
  StoredEntry plus(long count, Collection<DocId> docIds) {
    Set<DocId> all = new LinkedHashSet<>(named);
    all.addAll(docIds);
    List<DocId> kept = all.stream().limit(AccountStore.NAMED_MAX).toList();
    long others = unnamed + all.size() - kept.size() + Math.max(0, count - docIds.size());
    return new StoredEntry(state, kept, others, false, acknowledgedSeq);
  }

  StoredEntry minus(Set<DocId> docIds) {
    List<DocId> kept = named.stream().filter(docId -> !docIds.contains(docId)).toList();
    return new StoredEntry(state, kept, unnamed, isAcknowledged, acknowledgedSeq);
  }

  StoredEntry acknowledged(long seq) {
    return new StoredEntry(state, named, unnamed, true, seq);
  }

  /** Returns whether another entry has no further documents, as far as their names show. */
  boolean covers(StoredEntry other) {
    return other.count() <= count() && (unnamed > 0 || Set.copyOf(named).containsAll(other.named));
  }

  private void write(ByteSink out) {
    out.bool(state == State.LOST).bool(isAcknowledged);
    out.varint(acknowledgedSeq).varint(unnamed).varint(named.size());
    named.forEach(docId -> out.text(docId.text()));
  }

  private static StoredEntry read(ByteSource in) {
    State state = in.bool() ? State.LOST : State.WITHHELD;
    boolean isAcknowledged = in.bool();
    long acknowledgedSeq = in.varint();
    long unnamed = in.varint();
    List<DocId> named = in.list(next -> new DocId(next.text()));
    return new StoredEntry(state, named, unnamed, isAcknowledged, acknowledgedSeq);
  }
}
