package io.defradb.db.account;

import io.defradb.db.account.AccountEntry.State;
import io.defradb.db.local.Codec;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The stored documents of one cause and collection.
 *
 * @param named the first {@link NoticeStore#NAMED_MAX} documents, each with what ends its notice
 * @param unnamed the number of further documents
 * @param isAcknowledged whether an operator has acknowledged these documents
 * @param acknowledgedSeq the end of the log at the last acknowledgement, or a higher number; 0 =
 *     there was none
 * @param note {@code null} for an entry of the account
 */
public record StoredNotice(
    State state,
    Map<DocId, Cure> named,
    long unnamed,
    boolean isAcknowledged,
    long acknowledgedSeq,
    @Nullable Note note) {
  static final Codec<StoredNotice> CODEC =
      new Codec<>(StoredNotice::write, StoredNotice::read).after(1);

  /**
   * The further content of a warning or a note.
   *
   * @param detail what has happened to the last document, and the remedy
   * @param isLasting whether it outlasts a day without further documents
   */
  public record Note(String label, Instant since, Instant last, String detail, boolean isLasting) {}

  static StoredNotice empty(State state) {
    return new StoredNotice(state, Map.of(), 0, false, 0, null);
  }

  public long count() {
    return named.size() + unnamed;
  }

  public List<DocId> docIds() {
    return List.copyOf(named.keySet());
  }

  /** Returns the entry without documents. */
  StoredNotice cleared() {
    return new StoredNotice(state, Map.of(), 0, false, acknowledgedSeq, note);
  }

  /** Adds {@code count} documents, of which {@code docIds} are some or all. */
  StoredNotice plus(long count, Collection<DocId> docIds, Cure cure) {
    Map<DocId, Cure> all = new LinkedHashMap<>(named);
    long others = unnamed + Math.max(0, count - docIds.size());
    for (DocId docId : new LinkedHashSet<>(docIds)) {
      if (all.size() < NoticeStore.NAMED_MAX || all.containsKey(docId)) {
        all.put(docId, cure);
      } else {
        others++;
      }
    }
    return new StoredNotice(state, all, others, false, acknowledgedSeq, note);
  }

  StoredNotice minus(Collection<DocId> docIds) {
    Map<DocId, Cure> kept = new LinkedHashMap<>(named);
    docIds.forEach(kept::remove);
    return new StoredNotice(state, kept, unnamed, isAcknowledged, acknowledgedSeq, note);
  }

  StoredNotice acknowledged(long seq) {
    return new StoredNotice(state, named, unnamed, true, seq, note);
  }

  StoredNotice with(Note next) {
    return new StoredNotice(state, named, unnamed, isAcknowledged, acknowledgedSeq, next);
  }

  /** Returns whether another entry has no further documents, as far as their names show. */
  boolean covers(StoredNotice other) {
    return other.count() <= count()
        && (unnamed > 0 || named.keySet().containsAll(other.named.keySet()));
  }

  /** A note is stored as acknowledged. */
  private void write(ByteSink out) {
    out.bool(state == State.LOST).bool(isAcknowledged || note != null);
    out.varint(acknowledgedSeq).varint(unnamed).varint(named.size());
    named.keySet().forEach(docId -> out.text(docId.text()));
    if (note != null) {
      out.text(note.label).varint(note.since.getEpochSecond()).varint(note.last.getEpochSecond());
      out.text(note.detail).bool(note.isLasting);
      named.values().forEach(cure -> out.varint(cure.kind().ordinal()).text(cure.subject()));
    }
  }

  private static StoredNotice read(ByteSource in) {
    State state = in.bool() ? State.LOST : State.WITHHELD;
    boolean isAcknowledged = in.bool();
    long acknowledgedSeq = in.varint();
    long unnamed = in.varint();
    Map<DocId, Cure> named = new LinkedHashMap<>();
    in.list(ByteSource::text).forEach(docId -> named.put(new DocId(docId), Cure.NONE));
    if (in.isAtEnd()) {
      return new StoredNotice(state, named, unnamed, isAcknowledged, acknowledgedSeq, null);
    }
    var note = new Note(in.text(), time(in), time(in), in.text(), in.bool());
    named.replaceAll((docId, _) -> cure(in));
    return new StoredNotice(state, named, unnamed, false, 0, note);
  }

  /** Reads a warning in the former single record, after its cause and collection. */
  static StoredNotice readWarning(String label, ByteSource in) {
    Instant since = time(in);
    Map<DocId, Cure> named = new LinkedHashMap<>();
    for (int i = in.count(); i > 0; i--) {
      named.put(new DocId(in.text()), cure(in));
    }
    long unnamed = in.varint();
    String detail = in.text();
    boolean isLasting = in.bool();
    return new StoredNotice(
        State.WITHHELD,
        named,
        unnamed,
        false,
        0,
        new Note(label, since, time(in), detail, isLasting));
  }

  private static Instant time(ByteSource in) {
    return Instant.ofEpochSecond(in.varint());
  }

  private static Cure cure(ByteSource in) {
    return new Cure(in.oneOf(Cure.Kind.values()), in.text());
  }
}
