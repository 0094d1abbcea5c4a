package io.defradb.db;

import io.defradb.db.log.LogCursor;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads {@linkplain Slice slices} in one transaction. Every result can have more than was
 * requested, and has everything while an index is missing. No method waits for an index. Not
 * thread-safe.
 */
public interface Slices {
  /** Returns the later log entries of some slices in order, and always the newest entry. */
  LogCursor after(long seq, List<Slice> slices);

  /** Visits the stored documents of some slices like {@link CommitReader#scanHeads}. */
  void scanHeads(
      CollectionVersion collection,
      List<Slice> slices,
      DocId from,
      @Nullable DocId to,
      CommitReader.HeadVisitor visitor);

  /**
   * Has the index of the log by sender and the indexes of some slices built, before a join or a
   * failover needs them. The index of {@link Slice.Amended} also lists the documents by sender.
   */
  void prepare(List<Slice> slices);

  /** Reads the log entries after {@code seq} up to {@code end} once, for many readers. */
  Changes changes(long seq, long end);

  /** A part of the log in memory. */
  interface Changes {
    List<LogEntry> all();

    /**
     * Returns the entries of a slice in order, in a time that does not depend on the other entries.
     */
    List<LogEntry> of(Slice slice);

    /** Returns whether an entry creates its document, or brings the first values of a new key. */
    boolean isCreation(LogEntry entry);
  }
}
