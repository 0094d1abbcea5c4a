package io.defradb.db.feed;

import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogImage;
import io.defradb.db.log.LogReader;
import io.defradb.multiformats.Bytes;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Loads a document's values before and after a change (its images) for filtering and printing a
 * change feed entry. Each image is read at most once, and only when needed. One instance serves all
 * entries of a read. Not thread-safe.
 */
final class EntryImages implements AutoCloseable {
  private final LogReader log;
  private final LogReader.Images images;
  private Set<String> hidden = Set.of();
  private long firstSeq;
  private long lastSeq;
  private boolean isNew;
  private boolean isFirstKnown;
  private boolean isLastKnown;
  private @Nullable Replacement replacement;
  private @Nullable LogImage first;
  private @Nullable LogImage last;

  private record Replacement(
      @Nullable SortedMap<String, Bytes> before, @Nullable SortedMap<String, Bytes> after) {}

  EntryImages(LogReader log) {
    this.log = log;
    this.images = log.images();
  }

  /** Selects the entry that all following calls refer to, and the fields that its images omit. */
  void moveTo(FoldedEntry entry, Set<String> hiddenFields) {
    hidden = hiddenFields;
    firstSeq = entry.first().seq();
    lastSeq = entry.last().seq();
    isNew = entry.op() == LogEntry.Op.CREATE;
    isFirstKnown = false;
    isLastKnown = false;
    replacement = null;
  }

  /** Shows other values than the stored ones, until the next {@link #moveTo}. */
  void replace(
      @Nullable SortedMap<String, Bytes> before, @Nullable SortedMap<String, Bytes> after) {
    replacement = new Replacement(before, after);
  }

  boolean areReplaced() {
    return replacement != null;
  }

  /**
   * Returns false if an image was removed, so that a null image does not mean that there was no
   * active document.
   */
  boolean areKept() {
    return last() != null && (isNew || first() != null);
  }

  /**
   * Returns value CBOR by name, or {@code null} if there was no active document or the image was
   * removed.
   */
  @Nullable SortedMap<String, Bytes> before() {
    if (replacement != null) {
      return replacement.before();
    }
    LogImage image = isNew ? null : first();
    return image == null ? null : masked(image.before());
  }

  /**
   * Returns value CBOR by name, or {@code null} if there is no active document or the image was
   * removed.
   */
  @Nullable SortedMap<String, Bytes> after() {
    if (replacement != null) {
      return replacement.after();
    }
    LogImage image = last();
    return image == null ? null : masked(image.after());
  }

  /** Returns the fields that the reader may not read. */
  Set<String> hidden() {
    return hidden;
  }

  private @Nullable SortedMap<String, Bytes> masked(@Nullable SortedMap<String, Bytes> values) {
    if (values == null || hidden.isEmpty()) {
      return values;
    }
    var shown = new TreeMap<>(values);
    shown.keySet().removeAll(hidden);
    return shown;
  }

  private @Nullable LogImage first() {
    if (firstSeq == lastSeq) {
      return last();
    }
    if (!isFirstKnown) {
      first = log.image(firstSeq).orElse(null);
      isFirstKnown = true;
    }
    return first;
  }

  private @Nullable LogImage last() {
    if (!isLastKnown) {
      last = images.find(lastSeq).orElse(null);
      isLastKnown = true;
    }
    return last;
  }

  @Override
  public void close() {
    images.close();
  }
}
