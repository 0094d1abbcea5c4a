package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.db.apply.HeadList;
import io.defradb.db.apply.HeadSet;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.Head;
import io.defradb.db.local.Codec;
import io.defradb.db.local.GroupedTable;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.multiformats.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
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
  private static final int FIELD_BYTES = 32;
  private static final DocId LAST_DOCUMENT = DocumentKey.docId(new UUID(-1, -1));
  private static final GroupedTable<Integer, Key, List<Head>> CHAINS =
      GroupedTable.byCollection(
          RecordKind.LATE_FIELD,
          new Codec<>(
              (it, out) -> out.raw(it.field.unsafeArray()).raw(uuid(it.docId)),
              in -> new Key(Bytes.wrap(in.raw(FIELD_BYTES)), DocumentKey.docId(in.rest()))),
          Codec.ofBytes(HeadList::encode, HeadList::decode));

  /** The hash of a field's name, and a document. */
  private record Key(Bytes field, DocId docId) {
    Key(String field, DocId docId) {
      this(hash(field), docId);
    }

    Key lastOfField() {
      return new Key(field, LAST_DOCUMENT);
    }
  }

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
    var key = new Key(field, docId);
    HeadSet heads =
        new HeadSet(heads(collection, key)).advance(cid, block.delta().priority(), block.heads());
    CHAINS.of(collection).put(local, key, heads.heads());
  }

  /**
   * Adds an applied block whose value the field's kind cannot hold. One such block is enough to
   * report a counter, and the highest ones are enough for a register.
   */
  void noteTypeMismatch(int collection, String field, DocId docId, Cid cid, Block block) {
    complete.remove(collection);
    hasNoted = true;
    var key = new Key(field, docId);
    List<Head> heads = new ArrayList<>(heads(collection, key));
    if (heads.isEmpty() || block.delta() instanceof Delta.Lww) {
      long height = block.delta().priority();
      heads.removeIf(head -> head.height() < height);
      heads.add(new Head(cid, height));
      CHAINS.of(collection).put(local, key, heads);
    }
  }

  private List<Head> heads(int collection, Key key) {
    return CHAINS.of(collection).get(local, key).orElse(List.of());
  }

  /** Returns whether this instance has added a block. */
  boolean hasNoted() {
    return hasNoted;
  }

  boolean isEmpty() {
    return !RecordKind.LATE_FIELD.exists(local);
  }

  /**
   * Returns at most {@code max} chains of the field, after that of the document {@code after}, or
   * from the beginning if it is {@code null}.
   */
  List<Chain> next(int collection, String field, @Nullable DocId after, int max) {
    return chains(
        CHAINS
            .of(collection)
            .startingWith(Codec.BYTES, hash(field))
            .page(local, after == null ? null : new Key(field, after), max));
  }

  /** Returns the chains of one document, with two look-ups for each field that has any chains. */
  List<Chain> of(int collection, DocId docId) {
    Map<Key, List<Head>> entries = entries(collection, docId);
    return entries.isEmpty() ? List.of() : chains(entries);
  }

  /** Returns whether a document has changes that the schema cannot hold. */
  public boolean hasAny(int collection, DocId docId) {
    return !entries(collection, docId).isEmpty();
  }

  private Map<Key, List<Head>> entries(int collection, DocId docId) {
    if (complete.contains(collection)) {
      return Map.of();
    }
    Map<Key, List<Head>> chains = new LinkedHashMap<>();
    LocalTable<Key, List<Head>> table = CHAINS.of(collection);
    List<Key> first = table.keys(local, null, 1);
    if (first.isEmpty()) {
      complete.add(collection);
    }
    while (!first.isEmpty()) {
      var key = new Key(first.getFirst().field, docId);
      table.get(local, key).ifPresent(heads -> chains.put(key, heads));
      first = table.keys(local, key.lastOfField(), 1);
    }
    return chains;
  }

  /** Passes a collection's chains to {@code visitor} until it returns false, without one field. */
  void scan(int collection, @Nullable String skippedField, Predicate<Chain> visitor) {
    LocalTable<Key, List<Head>> table = CHAINS.of(collection);
    Bytes skipped = skippedField == null ? null : hash(skippedField);
    Key last = null;
    for (var page = table.page(local, null, PAGE);
        !page.isEmpty();
        page = table.page(local, last, PAGE)) {
      for (Map.Entry<Key, List<Head>> entry : page.entrySet()) {
        last = entry.getKey();
        if (Objects.equals(last.field, skipped)) {
          last = last.lastOfField();
          break;
        }
        if (!visitor.test(chain(entry))) {
          return;
        }
      }
    }
  }

  private static List<Chain> chains(Map<Key, List<Head>> entries) {
    return entries.entrySet().stream().map(DeferredFields::chain).toList();
  }

  private static Chain chain(Map.Entry<Key, List<Head>> entry) {
    return new Chain(entry.getKey().docId, new HeadSet(entry.getValue()).cids());
  }

  /** Deletes the chains of a document that is removed. */
  public void forget(int collection, DocId docId) {
    entries(collection, docId).keySet().forEach(key -> CHAINS.of(collection).delete(local, key));
  }

  void forget(int collection, String field, DocId docId) {
    CHAINS.of(collection).delete(local, new Key(field, docId));
  }

  private static byte[] uuid(DocId docId) {
    byte[] uuid = DocumentKey.uuid(docId);
    if (uuid == null) {
      throw MergeSource.fault("malformed DocID");
    }
    return uuid;
  }

  private static Bytes hash(String field) {
    return Bytes.wrap(Sha256.hash(field.getBytes(StandardCharsets.UTF_8)));
  }
}
