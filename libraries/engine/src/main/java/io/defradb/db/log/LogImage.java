package io.defradb.db.log;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.multiformats.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The field values of a document before and after one entry of the node's change log (its before
 * and after images). They use the commit's schema version. It holds all values after the commit,
 * and the previous values of the changed fields. One look-up thus returns both images, without
 * reading older entries.
 *
 * @param after value CBOR of every set field, by name; {@code null}: the document is not active
 *     after the commit
 * @param changed value CBOR before the commit of the fields that differ, CBOR null for an unset
 *     one; all set fields if {@code after} is {@code null}; {@code null}: there was no active
 *     document
 * @param coversCreate whether the previous entry created the document and has no image of its own;
 *     its result is the state before this entry
 */
public record LogImage(
    @Nullable SortedMap<String, Bytes> after,
    @Nullable SortedMap<String, Bytes> changed,
    boolean coversCreate) {
  private static final Bytes CBOR_NULL = Bytes.hex("f6");

  public LogImage {
    after = after == null ? null : Collections.unmodifiableSortedMap(after);
    changed = changed == null ? null : Collections.unmodifiableSortedMap(changed);
  }

  /** Creates the image of a single entry. */
  public LogImage(
      @Nullable SortedMap<String, Bytes> after, @Nullable SortedMap<String, Bytes> changed) {
    this(after, changed, false);
  }

  /**
   * Returns the image that a new document has if its values are those of its blocks.
   *
   * @param first the blocks of the commit that created it, if the image is that of the next commit
   */
  public static LogImage impliedBy(@Nullable List<Block> first, List<Block> last) {
    SortedMap<String, Bytes> after = new TreeMap<>();
    SortedMap<String, Bytes> changed = first == null ? null : new TreeMap<>();
    if (first != null) {
      apply(first, after, null);
    }
    apply(last, after, changed);
    return new LogImage(after, changed, first != null);
  }

  private static void apply(
      List<Block> blocks,
      SortedMap<String, Bytes> values,
      @Nullable SortedMap<String, Bytes> changed) {
    for (Block block : blocks) {
      if (block.delta() instanceof Delta.Field field) {
        set(field.fieldName(), field.data(), values, changed);
      }
    }
  }

  private static void set(
      String name,
      Bytes value,
      SortedMap<String, Bytes> values,
      @Nullable SortedMap<String, Bytes> changed) {
    Bytes before = value.equals(CBOR_NULL) ? values.remove(name) : values.put(name, value);
    Bytes old = before == null ? CBOR_NULL : before;
    if (changed != null && !old.equals(value)) {
      changed.put(name, old);
    }
  }

  /** Returns the image of the preceding CREATE entry; empty if it is not covered by this one. */
  Optional<LogImage> ofCreate() {
    return coversCreate ? Optional.of(new LogImage(before(), null)) : Optional.empty();
  }

  /**
   * Returns every field that was set before the commit, or {@code null} if there was no active
   * document.
   */
  public @Nullable SortedMap<String, Bytes> before() {
    if (changed == null || after == null) {
      return changed;
    }
    var before = new TreeMap<>(after);
    before.putAll(changed);
    before.values().removeIf(CBOR_NULL::equals);
    return before;
  }
}
