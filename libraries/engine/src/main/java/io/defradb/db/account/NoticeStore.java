package io.defradb.db.account;

import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.ByteSource;
import io.defradb.db.log.LogReader;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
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
 * Stores the notices about documents, as part of a transaction: the withheld and lost writes, which
 * are the entries of the account, and the notes. It has one record for each cause and collection,
 * which names at most {@value #NAMED_MAX} documents and counts the others. Collections are given by
 * name, so an entry outlives a drop. Two transactions that change one entry conflict. Not
 * thread-safe.
 */
public final class NoticeStore {
  /** The number of documents that an entry names. */
  public static final int NAMED_MAX = 256;

  /** Beyond this number of notes, further collections share one note for each cause. */
  private static final int NOTES_MAX = 64;

  /** The key of a note begins with this, because a note and a loss can have the same label. */
  private static final String NOTE = "#";

  /** The single record in which older stores have their warnings. */
  private static final LocalValue<Bytes> FORMER_WARNINGS =
      LocalValue.of(RecordKind.WARNINGS, Codec.BYTES);

  /** By the label of the cause and the name of the collection. */
  private static final LocalTable<Map.Entry<String, String>, StoredNotice> ENTRIES =
      LocalTable.of(RecordKind.ACCOUNT_ENTRY, Codec.TEXT.and(Codec.TEXT), StoredNotice.CODEC);

  private final LocalState local;
  private final Supplier<LogReader> log;

  public NoticeStore(Transaction transaction) {
    this(transaction.local(), transaction::log);
  }

  /** Uses the parts of a transaction. */
  public NoticeStore(LocalState local, Supplier<LogReader> log) {
    this.local = local;
    this.log = log;
  }

  /** Adds documents to an entry. A document that the entry names already is counted once. */
  public void add(Notice reason, String collection, Collection<DocId> docIds) {
    add(reason, collection, docIds.size(), docIds);
  }

  /**
   * Adds {@code count} documents, of which {@code docIds} are some or all. An acknowledged entry
   * begins again with them.
   */
  public void add(Notice reason, String collection, long count, Collection<DocId> docIds) {
    if (count > 0) {
      StoredNotice old = read(reason, collection);
      write(
          reason,
          collection,
          old,
          (old.isAcknowledged() ? old.cleared() : old).plus(count, docIds, Cure.NONE));
    }
  }

  /**
   * Replaces an entry with the result of a repeated examination. An acknowledged entry stays hidden
   * unless it has further documents.
   *
   * @param count 0 = the entry is resolved
   * @param docIds some or all of the documents
   */
  public void replace(Notice reason, String collection, long count, Collection<DocId> docIds) {
    StoredNotice old = read(reason, collection);
    StoredNotice next = old.cleared().plus(count, docIds, Cure.NONE);
    boolean staysHidden = count > 0 && old.isAcknowledged() && old.covers(next);
    write(reason, collection, old, staysHidden ? next.acknowledged(old.acknowledgedSeq()) : next);
  }

  /** Removes documents that an entry names, because their changes are delivered after all. */
  public void resolve(Notice reason, String collection, Collection<DocId> docIds) {
    StoredNotice old = read(reason, collection);
    write(reason, collection, old, old.minus(docIds));
  }

  /** Removes documents that were added to an entry, also those that it only counts. */
  public void subtract(Notice reason, String collection, Collection<DocId> docIds) {
    StoredNotice old = read(reason, collection);
    if (!docIds.isEmpty() && !old.isAcknowledged()) {
      List<DocId> named = old.minus(docIds).docIds();
      replace(reason, collection, Math.max(named.size(), old.count() - docIds.size()), named);
    }
  }

  /** Returns the count of an entry; 0 if it is acknowledged. */
  public long count(Notice reason, String collection) {
    StoredNotice entry = read(reason, collection);
    return entry.isAcknowledged() ? 0 : entry.count();
  }

  /** Returns the documents that an entry names, also if it is acknowledged. */
  public List<DocId> named(Notice reason, String collection) {
    return read(reason, collection).docIds();
  }

  /** Returns the documents that an entry names; none if it is acknowledged. */
  public List<DocId> shown(Notice reason, String collection) {
    StoredNotice entry = read(reason, collection);
    return entry.isAcknowledged() ? List.of() : entry.docIds();
  }

  /** Returns the entries that are not acknowledged. */
  public List<AccountEntry> entries() {
    List<AccountEntry> entries = new ArrayList<>();
    for (var stored : ENTRIES.all(local).entrySet()) {
      StoredNotice entry = stored.getValue();
      if (entry.count() > 0 && !entry.isAcknowledged() && entry.note() == null) {

        List<String> samples = entry.docIds().stream().map(DocId::text).toList();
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

  /** Returns whether a reason has an entry that is not acknowledged. */
  public boolean isShown(Notice reason) {
    return entries().stream().anyMatch(entry -> entry.reason().equals(reason.label()));
  }

  /** Returns whether an entry names a document, and is not acknowledged. */
  public boolean isShown(Notice reason, String collection, DocId docId) {
    StoredNotice entry = read(reason, collection);
    return !entry.isAcknowledged() && entry.named().containsKey(docId);
  }

  /** Returns a derived entry; empty if it has no documents or changes since its acknowledgement. */
  public Optional<AccountEntry> show(DerivedEntry derived) {
    StoredNotice old = read(derived.reason(), derived.collection());
    if (old.isAcknowledged()
        && derived.lastSeq() <= old.acknowledgedSeq()
        && old.covers(old.cleared().plus(derived.count(), derived.docIds(), Cure.NONE))) {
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
      StoredNotice old = ENTRIES.get(local, key).orElseThrow();
      // The number is part of the next ID, so it must change even if the log has not grown.
      long seq = Math.max(old.acknowledgedSeq() + 1, log.get().newestSeq());
      ENTRIES.put(local, key, old.acknowledged(seq));
    }
    for (DerivedEntry entry : derived) {
      AccountEntry shown = show(entry).filter(isSelected).orElse(null);
      if (shown != null) {
        StoredNotice old = read(entry.reason(), entry.collection());
        StoredNotice next = old.cleared().plus(entry.count(), entry.docIds(), Cure.NONE);
        write(entry.reason(), entry.collection(), old, next.acknowledged(derivedSeq));
        selected.add(shown);
      }
    }
    return selected;
  }

  /**
   * Adds documents to a note.
   *
   * @param isRepeated whether the document may have been counted without its name
   */
  public void note(NewNote added, boolean isRepeated) {
    Notice cause = added.cause();
    boolean fits = read(cause, added.collection()).note() != null || notes().size() < NOTES_MAX;
    String collection = fits ? added.collection() : "";
    StoredNotice old = read(cause, collection);
    List<DocId> docIds = added.docId().isEmpty() ? List.of() : List.of(new DocId(added.docId()));
    boolean isCounted =
        isRepeated && old.unnamed() > 0 && !old.named().containsKey(new DocId(added.docId()));
    StoredNotice next = isCounted ? old : old.plus(added.count(), docIds, added.cure());
    StoredNotice.Note before = old.note();
    Instant time = added.time().truncatedTo(ChronoUnit.SECONDS);
    write(
        cause,
        collection,
        old,
        next.with(
            new StoredNotice.Note(
                cause.label(),
                before == null ? time : before.since(),
                time,
                before == null || next.count() > old.count() ? added.detail() : before.detail(),
                cause.end() != Notice.End.DAY)));
  }

  /** Returns the notes by their causes and collections. The caller ends those that have expired. */
  public Map<Map.Entry<String, String>, StoredNotice> notes() {
    Map<Map.Entry<String, String>, StoredNotice> notes = ENTRIES.all(local);
    notes.values().removeIf(it -> it.note() == null);
    return notes;
  }

  /**
   * Removes documents from one of the {@link #notes}; {@code null} = all. It ends with the last.
   */
  public void endNote(Map.Entry<String, String> key, @Nullable Collection<DocId> docIds) {
    ENTRIES
        .get(local, key)
        .ifPresent(old -> write(key, old, docIds == null ? old.cleared() : old.minus(docIds)));
  }

  /** Converts the warnings of that single record. */
  public void adoptFormerWarnings() {
    FORMER_WARNINGS
        .get(local)
        .ifPresent(stored -> {
          var in = new ByteSource(stored.unsafeArray());
          for (int i = in.count(); i > 0; i--) {
            String label = in.text();
            ENTRIES.put(
                local, Map.entry(NOTE + label, in.text()), StoredNotice.readWarning(label, in));
          }
          FORMER_WARNINGS.delete(local);
        });
  }

  private StoredNotice read(Notice cause, String collection) {
    return ENTRIES
        .get(local, key(cause, collection))
        .orElse(
            StoredNotice.empty(
                cause.isOfAccount() ? AccountEntry.State.of(cause) : AccountEntry.State.WITHHELD));
  }

  private static Map.Entry<String, String> key(Notice cause, String collection) {
    return Map.entry((cause.isOfAccount() ? "" : NOTE) + cause.label(), collection);
  }

  private void write(Notice cause, String collection, StoredNotice old, StoredNotice next) {
    write(key(cause, collection), old, next);
  }

  private void write(Map.Entry<String, String> key, StoredNotice old, StoredNotice next) {
    if (next.equals(old)) {
      return;
    }

    if (next.count() == 0 && next.acknowledgedSeq() == 0) {
      ENTRIES.delete(local, key);
    } else {
      ENTRIES.put(local, key, next);
    }
  }
}
