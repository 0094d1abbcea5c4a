package io.defradb.db.account;

import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.LogReader;
import io.defradb.document.DocId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores the withheld and lost writes, as part of the transaction that withholds or drops them. It
 * has one record for each reason and collection, which names at most {@value #NAMED_MAX} documents
 * and counts the others. Collections are given by name, so an entry outlives a drop. Two
 * transactions that change one entry conflict. Not thread-safe.
 */
public final class AccountStore {
  /** The number of documents that an entry names. */
  public static final int NAMED_MAX = 256;

  /** By the label of the reason and the name of the collection. */
  private static final LocalTable<Map.Entry<String, String>, StoredEntry> ENTRIES =
      LocalTable.of(RecordKind.ACCOUNT_ENTRY, Codec.TEXT.and(Codec.TEXT), StoredEntry.CODEC);

  private final LocalState local;
  private final Supplier<LogReader> log;

  public AccountStore(Transaction transaction) {
    this(transaction.local(), transaction::log);
  }

  /** Uses the parts of a transaction. */
  public AccountStore(LocalState local, Supplier<LogReader> log) {
    this.local = local;
    this.log = log;
  }

  /** Adds documents to an entry. A document that the entry names already is counted once. */
  public void add(Reason reason, String collection, Collection<DocId> docIds) {
    add(reason, collection, docIds.size(), docIds);
  }

  /**
   * Adds {@code count} documents, of which {@code docIds} are some or all. An acknowledged entry
   * begins again with them.
   */
  public void add(Reason reason, String collection, long count, Collection<DocId> docIds) {
    if (count > 0) {
      StoredEntry old = read(reason, collection);
      write(
          reason,
          collection,
          old,
          (old.isAcknowledged() ? old.cleared() : old).plus(count, docIds));
    }
  }

  /**
   * Replaces an entry with the result of a repeated examination. An acknowledged entry stays hidden
   * unless it has further documents.
   *
   * @param count 0 = the entry is resolved
   * @param docIds some or all of the documents
   */
  public void replace(Reason reason, String collection, long count, Collection<DocId> docIds) {
    StoredEntry old = read(reason, collection);
    StoredEntry next = old.cleared().plus(count, docIds);
    boolean staysHidden = count > 0 && old.isAcknowledged() && old.covers(next);
    write(reason, collection, old, staysHidden ? next.acknowledged(old.acknowledgedSeq()) : next);
  }

  /** Removes documents that an entry names, because their changes are delivered after all. */
  public void resolve(Reason reason, String collection, Collection<DocId> docIds) {
    StoredEntry old = read(reason, collection);
    write(reason, collection, old, old.minus(Set.copyOf(docIds)));
  }

  /** Removes documents that were added to an entry, also those that it only counts. */
  public void subtract(Reason reason, String collection, Collection<DocId> docIds) {
    StoredEntry old = read(reason, collection);
    if (!docIds.isEmpty() && !old.isAcknowledged()) {
      List<DocId> named = old.minus(Set.copyOf(docIds)).named();
      replace(reason, collection, Math.max(named.size(), old.count() - docIds.size()), named);
    }
  }

  /** Returns the count of an entry; 0 if it is acknowledged. */
  public long count(Reason reason, String collection) {
    StoredEntry entry = read(reason, collection);
    return entry.isAcknowledged() ? 0 : entry.count();
  }

  /** Returns the documents that an entry names, also if it is acknowledged. */
  public List<DocId> named(Reason reason, String collection) {
    return read(reason, collection).named();
  }

  /** Returns the entries that are not acknowledged. */
  public List<AccountEntry> entries() {
    List<AccountEntry> entries = new ArrayList<>();
    for (var stored : ENTRIES.all(local).entrySet()) {
      StoredEntry entry = stored.getValue();
      if (entry.count() > 0 && !entry.isAcknowledged()) {

        List<String> samples = entry.named().stream().map(DocId::text).toList();
        entries.add(
            new AccountEntry(
                entry.state(),
                stored.getKey().getKey(),
                stored.getKey().getValue(),
                entry.count(),
                samples,
                entry.acknowledgedSeq()));
      }
    }
    return entries;
  }

  /** Returns whether an entry names a document, and is not acknowledged. */
  public boolean isShown(Reason reason, String collection, DocId docId) {
    StoredEntry entry = read(reason, collection);
    return !entry.isAcknowledged() && entry.named().contains(docId);
  }

  /** Returns a derived entry; empty if it has no documents or changes since its acknowledgement. */
  public Optional<AccountEntry> show(DerivedEntry derived) {
    StoredEntry old = read(derived.reason(), derived.collection());
    if (old.isAcknowledged()
        && derived.lastSeq() <= old.acknowledgedSeq()
        && old.covers(old.cleared().plus(derived.count(), derived.docIds()))) {
      return Optional.empty();
    }
    return Optional.of(
        new AccountEntry(
            old.state(),
            derived.reason().label(),
            derived.collection(),
            derived.count(),
            derived.docIds().stream().map(DocId::text).toList(),
            old.acknowledgedSeq()));
  }

  /**
   * Hides entries until further documents are added to them, and returns these entries. It changes
   * no document, so a withheld write is still delivered when its cause is removed.
   *
   * @param reason a label; {@code null} = all reasons
   * @param collection a name; {@code null} = all collections
   */
  public List<AccountEntry> acknowledge(@Nullable String reason, @Nullable String collection) {
    return acknowledge(selecting(reason, collection), List.of(), 0);
  }

  /** Selects entries by a label and a name; {@code null} = any. */
  public static Predicate<AccountEntry> selecting(
      @Nullable String reason, @Nullable String collection) {
    return entry ->
        (reason == null || reason.equals(entry.reason()))
            && (collection == null || collection.equals(entry.collection()));
  }

  /** Hides the entries that still have one of some {@link AccountEntry#id}s, and returns them. */
  public List<AccountEntry> acknowledge(Set<String> ids) {
    return acknowledge(entry -> ids.contains(entry.id()), List.of(), 0);
  }

  /**
   * Hides the selected ones of the stored and of some derived entries, and returns them.
   *
   * @param derivedSeq the end of the log from which the entries were derived
   */
  public List<AccountEntry> acknowledge(
      Predicate<AccountEntry> isSelected, List<DerivedEntry> derived, long derivedSeq) {
    List<AccountEntry> selected = new ArrayList<>(entries().stream().filter(isSelected).toList());
    for (AccountEntry entry : selected) {
      var key = Map.entry(entry.reason(), entry.collection());
      StoredEntry old = ENTRIES.get(local, key).orElseThrow();
      // The number is part of the next ID, so it must change even if the log has not grown.
      long seq = Math.max(old.acknowledgedSeq() + 1, log.get().newestSeq());
      ENTRIES.put(local, key, old.acknowledged(seq));
    }
    for (DerivedEntry entry : derived) {
      AccountEntry shown = show(entry).filter(isSelected).orElse(null);
      if (shown != null) {
        StoredEntry old = read(entry.reason(), entry.collection());
        StoredEntry next = old.cleared().plus(entry.count(), entry.docIds());
        write(entry.reason(), entry.collection(), old, next.acknowledged(derivedSeq));
        selected.add(shown);
      }
    }
    return selected;
  }

  private StoredEntry read(Reason reason, String collection) {
    return ENTRIES
        .get(local, Map.entry(reason.label(), collection))
        .orElse(StoredEntry.empty(reason.state()));
  }

  private void write(Reason reason, String collection, StoredEntry old, StoredEntry next) {
    if (next.equals(old)) {
      return;
    }
    var key = Map.entry(reason.label(), collection);
    if (next.count() == 0 && next.acknowledgedSeq() == 0) {
      ENTRIES.delete(local, key);
    } else {
      ENTRIES.put(local, key, next);
    }
  }
}
