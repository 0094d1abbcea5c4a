package io.defradb.db.log;

import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An entry in the node's change log: the sequence number and metadata of one applied commit or one
 * access grant.
 *
 * @param seq sequence number, from 1; removed entries leave gaps
 * @param txnIndex position in its transaction, from 0
 * @param txnSize number of entries in its transaction
 * @param op the effect on the document; UPDATE if the entry is not about a document
 * @param cid of the commit; {@code null} for an ACCESS entry
 * @param docId {@code null} if the entry is not about a document
 * @param schemaVersionId the collection version of the commit
 * @param fields names of the changed fields, sorted
 * @param height of the commit
 * @param heads parents of the commit; for an ACCESS entry the document's current heads
 * @param time when this node applied it
 * @param signer DID of the signer, if the signature was verified
 * @param isDeleted whether the document had been deleted before this commit arrived
 * @param isWaitingForKey whether its values cannot be decrypted on this node yet
 * @param conflicts with concurrent commits, by field
 * @param user the principal that made the commit on this node; {@code null} = anonymous, or another
 *     node. An ACCESS entry has its {@link RelationshipChange} instead
 */
public record LogEntry(
    long seq,
    int txnIndex,
    int txnSize,
    Kind kind,
    Op op,
    @Nullable Cid cid,
    @Nullable DocId docId,
    String schemaVersionId,
    List<String> fields,
    long height,
    List<Cid> heads,
    Instant time,
    Origin origin,
    @Nullable String signer,
    boolean isDeleted,
    boolean isWaitingForKey,
    List<Conflict> conflicts,
    @Nullable String user) {

  /**
   * Creates an entry for changed permissions on a document with these {@code heads}. The sequence
   * number is assigned when the transaction commits.
   *
   * @param change {@code null} = unknown
   */
  public static LogEntry ofAccess(
      DocId docId,
      String schemaVersionId,
      long height,
      List<Cid> heads,
      Instant time,
      Origin origin,
      @Nullable RelationshipChange change) {
    return new LogEntry(
        0,
        0,
        0,
        Kind.ACCESS,
        Op.UPDATE,
        null,
        docId,
        schemaVersionId,
        List.of(),
        height,
        heads,
        time,
        origin,
        null,
        false,
        false,
        List.of(),
        change == null ? null : change.toText());
  }

  /** Creates an entry without a commit, and without a sequence number. */
  public static LogEntry of(
      Kind kind,
      Op op,
      @Nullable DocId docId,
      String schemaVersionId,
      Instant time,
      Origin origin) {
    return new LogEntry(
        0,
        0,
        0,
        kind,
        op,
        null,
        docId,
        schemaVersionId,
        List.of(),
        0,
        List.of(),
        time,
        origin,
        null,
        false,
        false,
        List.of(),
        null);
  }

  /** The subject of an entry. The ordinals are stored. */
  public enum Kind {
    DOCUMENT,
    COLLECTION,
    SCHEMA,
    ACCESS,
    /** A commit of an evicted document that was applied again. It is no change. */
    RETURN,
    /** The erasure of a document. It has no commit. */
    ERASURE,
    /** Documents were removed without a marker, or the entry before this entry was removed. */
    GAP;

    /** The kinds that a reader of the change feed can select. An erasure counts as DOCUMENT. */
    public static final Set<Kind> PUBLISHED = Set.of(DOCUMENT, COLLECTION, SCHEMA, ACCESS);

    /** Returns whether the entry has applied a commit to a document. */
    public boolean isDocumentCommit() {
      return this == DOCUMENT || this == RETURN;
    }
  }

  /**
   * The effect on a document. CREATE: from unknown to active; DELETE: from active to deleted;
   * UPDATE: all others. The ordinals are stored.
   */
  public enum Op {
    CREATE,
    UPDATE,
    DELETE
  }

  public LogEntry {
    fields = List.copyOf(fields);
    heads = List.copyOf(heads);
    conflicts = List.copyOf(conflicts);
  }

  /** Returns the first commit to which this one lost a conflict, or {@code null}. */
  public @Nullable Cid winner() {
    for (Conflict conflict : conflicts) {
      if (!conflict.isWon()) {
        return conflict.other();
      }
    }
    return null;
  }

  /** Returns the {@code seq} of the transaction's first entry. */
  public long txnId() {
    return seq - txnIndex;
  }

  public boolean isLastOfTransaction() {
    return txnIndex == txnSize - 1;
  }

  /** Returns a copy without the conflicts of some fields. */
  public LogEntry withoutConflicts(Set<String> omitted) {
    return with(
        txnIndex,
        txnSize,
        time,
        conflicts.stream().filter(it -> !omitted.contains(it.field())).toList());
  }

  /** Returns a copy with another time. */
  public LogEntry at(Instant newTime) {
    return with(txnIndex, txnSize, newTime, conflicts);
  }

  /** Returns a copy with a position in a transaction of some size. */
  public LogEntry inTransaction(int index, int size) {
    return with(index, size, time, conflicts);
  }

  private LogEntry with(int index, int size, Instant newTime, List<Conflict> newConflicts) {
    return new LogEntry(
        seq,
        index,
        size,
        kind,
        op,
        cid,
        docId,
        schemaVersionId,
        fields,
        height,
        heads,
        newTime,
        origin,
        signer,
        isDeleted,
        isWaitingForKey,
        newConflicts,
        user);
  }
}
