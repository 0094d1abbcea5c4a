package io.defradb.db.fetch;

import io.defradb.db.DocumentCursor;
import io.defradb.db.RangeReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.keys.DocumentKey;
import io.defradb.document.DocId;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the documents of several ranges by DocID, in bounded memory. Each pass over the ranges
 * selects the next UUIDs. If a pass is costly, the first documents come from a short scan, after
 * which a query with a limit often ends. Not thread-safe.
 */
final class UnionCursor implements DocumentCursor {
  /** The approximate memory of a selected UUID. */
  private static final int ELEMENT_BYTES = 72;

  /** The number of entries from which a pass counts as costly. */
  private static final int COSTLY_PASS = 8192;

  /** A pass reads this many entries in the time in which a scan reads one document. */
  static final int ENTRIES_PER_DOCUMENT = 16;

  private final List<RangeReader> ranges;
  private final Function<DocId, Optional<StoredDocument>> documents;
  private final int passSize;
  private final LongConsumer held;
  private final TreeSet<byte[]> selected = new TreeSet<>(Arrays::compareUnsigned);
  private final @Nullable DocumentCursor scan;
  private long scansLeft;
  private long heldBytes;
  private byte[] last = {};

  /** The least UUID that the current pass has left out. */
  private byte @Nullable [] omitted;

  private boolean isComplete;

  UnionCursor(
      List<RangeReader> ranges,
      Supplier<DocumentCursor> scanning,
      Function<DocId, Optional<StoredDocument>> documents,
      int passSize,
      LongConsumer held) {
    long size = RangeReader.size(ranges);
    this.ranges = ranges;
    this.documents = documents;
    this.passSize = passSize;
    this.held = held;
    this.heldBytes = Math.min(size, passSize) * ELEMENT_BYTES;
    held.accept(heldBytes);
    this.scansLeft = size / ENTRIES_PER_DOCUMENT;
    this.scan = size < Math.min(COSTLY_PASS, passSize) ? null : scanning.get();
  }

  @Override
  public @Nullable StoredDocument next() {
    StoredDocument document = scan != null && scansLeft-- > 0 ? scan.next() : null;
    if (document != null) {
      last = Objects.requireNonNull(DocumentKey.uuid(document.docId()));
    }
    while (document == null && hasSelected()) {
      last = Objects.requireNonNull(selected.pollFirst());
      document = documents.apply(DocumentKey.docId(last)).orElse(null);
    }
    return document;
  }

  private boolean hasSelected() {
    if (selected.isEmpty() && !isComplete) {
      omitted = null;
      ranges.forEach(range -> range.forEachUuid(this::select));
      isComplete = omitted == null;
    }
    return !selected.isEmpty();
  }

  private void select(byte[] uuid) {
    if (Arrays.compareUnsigned(last, uuid) < 0
        && (omitted == null || Arrays.compareUnsigned(uuid, omitted) < 0)) {
      selected.add(uuid);
      if (selected.size() > passSize) {
        omitted = selected.pollLast();
      }
    }
  }

  @Override
  public void close() {
    held.accept(-heldBytes);
    heldBytes = 0;
    if (scan != null) {
      scan.close();
    }
  }
}
