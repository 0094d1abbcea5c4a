package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.apply.HeadList;
import io.defradb.db.apply.HeadSet;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.Head;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.multiformats.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records field changes received from peers that the local schema cannot hold, because it lacks the
 * field or has it with another kind. They are reported, and applied once the schema fits. It stores
 * the heads of those fields' chains.
 *
 * <pre>
 * collection short ID u32be | SHA-256 of the field's name | UUID of the DocID
 *   -> heads ({@link HeadList})
 * </pre>
 */
public final class DeferredFields {
  private static final int PAGE = 1_000;

  private final LocalState local;

  /** The collections in which this instance has found no chains, and has added none since. */
  private final Set<Integer> complete = new HashSet<>();

  private boolean hasNoted;

  public DeferredFields(LocalState local) {
    this.local = local;
  }

  /** The heads of the field's chain in one document. */
  record Chain(DocId docId, List<Cid> heads) {}

  /** Adds a block of an unknown field. Its parents must have been added before. */
  void note(int collection, String field, DocId docId, Cid cid, Block block) {
    complete.remove(collection);
    hasNoted = true;
    byte[] key = key(collection, field, docId);
    HeadSet heads =
        new HeadSet(HeadList.decode(local.get(Space.LATE_FIELD, key)))
            .advance(cid, block.delta().priority(), block.heads());
    local.put(Space.LATE_FIELD, key, HeadList.encode(heads.heads()));
  }

  /**
   * Adds an applied block whose value the field's kind cannot hold. One such block is enough to
   * report a counter, and the highest ones are enough for a register.
   */
  void noteTypeMismatch(int collection, String field, DocId docId, Cid cid, Block block) {
    complete.remove(collection);
    hasNoted = true;
    byte[] key = key(collection, field, docId);
    List<Head> heads = HeadList.decode(local.get(Space.LATE_FIELD, key));
    if (heads.isEmpty() || block.delta() instanceof Delta.Lww) {
      long height = block.delta().priority();
      heads.removeIf(head -> head.height() < height);
      heads.add(new Head(cid, height));
      local.put(Space.LATE_FIELD, key, HeadList.encode(heads));
    }
  }

  /** Returns whether this instance has added a block. */
  boolean hasNoted() {
    return hasNoted;
  }

  boolean isEmpty() {
    return local.list(Space.LATE_FIELD, new byte[0], 1).isEmpty();
  }

  /**
   * Returns at most {@code max} chains of the field, after that of the document {@code after}, or
   * from the beginning if it is {@code null}.
   */
  List<Chain> next(int collection, String field, @Nullable DocId after, int max) {
    byte[] prefix = prefix(collection, field);
    byte[] from = after == null ? prefix : successor(key(collection, field, after));
    return local.list(Space.LATE_FIELD, prefix, from, max).stream()
        .map(DeferredFields::chain)
        .toList();
  }

  /** Returns the chains of one document, with two look-ups for each field that has any chains. */
  List<Chain> of(int collection, DocId docId) {
    List<LocalState.Entry> entries = entries(collection, docId);
    return entries.isEmpty() ? List.of() : entries.stream().map(DeferredFields::chain).toList();
  }

  /** Returns whether a document has changes that the schema cannot hold. */
  public boolean hasAny(int collection, DocId docId) {
    return !entries(collection, docId).isEmpty();
  }

  private List<LocalState.Entry> entries(int collection, DocId docId) {
    if (complete.contains(collection)) {
      return List.of();
    }
    List<LocalState.Entry> chains = new ArrayList<>();
    byte[] prefix = DocumentKey.prefix(collection);
    List<LocalState.Entry> first = local.list(Space.LATE_FIELD, prefix, 1);
    if (first.isEmpty()) {
      complete.add(collection);
    }
    while (!first.isEmpty()) {
      byte[] key = first.get(0).key().clone();
      int fieldEnd = key.length - DocumentKey.UUID_BYTES;
      System.arraycopy(uuid(docId), 0, key, fieldEnd, DocumentKey.UUID_BYTES);
      byte[] heads = local.get(Space.LATE_FIELD, key);
      if (heads != null) {
        chains.add(new LocalState.Entry(key.clone(), heads));
      }
      first = local.list(Space.LATE_FIELD, prefix, successor(lastKeyOfField(key)), 1);
    }
    return chains;
  }

  /** Passes a collection's chains to {@code visitor} until it returns false, without one field. */
  void scan(int collection, @Nullable String skippedField, Predicate<Chain> visitor) {
    byte[] prefix = DocumentKey.prefix(collection);
    byte[] skipped = skippedField == null ? null : prefix(collection, skippedField);
    List<LocalState.Entry> page = local.list(Space.LATE_FIELD, prefix, PAGE);
    while (!page.isEmpty()) {
      byte[] last = prefix;
      for (LocalState.Entry entry : page) {
        last = entry.key();
        if (skipped != null && Arrays.mismatch(last, skipped) == skipped.length) {
          last = lastKeyOfField(last);
          break;
        }
        if (!visitor.test(chain(entry))) {
          return;
        }
      }
      page = local.list(Space.LATE_FIELD, prefix, successor(last), PAGE);
    }
  }

  private static byte[] lastKeyOfField(byte[] key) {
    byte[] last = key.clone();
    Arrays.fill(last, key.length - DocumentKey.UUID_BYTES, key.length, (byte) 0xff);
    return last;
  }

  private static Chain chain(LocalState.Entry entry) {
    return new Chain(
        DocumentKey.docId(entry.key()), new HeadSet(HeadList.decode(entry.value())).cids());
  }

  private static byte[] successor(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  /** Deletes the chains of a document that is removed. */
  public void forget(int collection, DocId docId) {
    entries(collection, docId).forEach(entry -> local.delete(Space.LATE_FIELD, entry.key()));
  }

  void forget(int collection, String field, DocId docId) {
    local.delete(Space.LATE_FIELD, key(collection, field, docId));
  }

  private static byte[] key(int collection, String field, DocId docId) {
    byte[] prefix = prefix(collection, field);
    return ByteBuffer.allocate(prefix.length + DocumentKey.UUID_BYTES)
        .put(prefix)
        .put(uuid(docId))
        .array();
  }

  private static byte[] uuid(DocId docId) {
    byte[] uuid = DocumentKey.uuid(docId);
    if (uuid == null) {
      throw MergeSource.fault("malformed DocID");
    }
    return uuid;
  }

  private static byte[] prefix(int collection, String field) {
    byte[] name = Sha256.hash(field.getBytes(StandardCharsets.UTF_8));
    return ByteBuffer.allocate(Integer.BYTES + name.length).putInt(collection).put(name).array();
  }
}
