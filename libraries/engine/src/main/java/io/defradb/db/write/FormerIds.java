package io.defradb.db.write;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.db.apply.ApplyContext;
import io.defradb.db.apply.DeltaCipher;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.keys.Head;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.log.EncodedBlock;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.document.FieldKinds;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the stored document that equals a new one, but has the {@linkplain DocIds#deriveFormer
 * DocID of a Go node}. Other contents share that DocID, so the values are compared, too.
 */
record FormerIds(ApplyContext target, CollectionVersion collection) {
  /** The most blocks of a field that are read to find its first value. */
  private static final int BLOCKS_MAX = 100_000;

  /**
   * Returns the DocID of the equal document.
   *
   * @param content the values from which a DocID is derived
   * @throws io.defradb.error.DefraException DOCUMENT_ERASED or DOCUMENT_EVICTED if the values of
   *     that document are unknown
   */
  Optional<DocId> find(Map<String, Value> content) {
    FieldKinds kinds = StoredFields.kinds(collection);
    List<String> ambiguous =
        content.keySet().stream()
            .filter(name ->
                DocIds.wasAmbiguous(kinds.kindOf(name), content.getOrDefault(name, Value.NULL)))
            .toList();
    if (ambiguous.isEmpty()) {
      return Optional.empty();
    }
    DocId former = DocIds.deriveFormer(content, kinds, collection.collectionId());
    byte[] key = DocumentKey.of(target.catalog().shortId(collection.collectionId()), former);
    byte[] stored = target.overlay().get(ColumnFamilies.STATE, Objects.requireNonNull(key));
    if (stored == null) {
      target.markers().of(collection.collectionId(), former).requireNew();
      return Optional.empty();
    }
    Map<Integer, DocumentRecord.Field> fields = target.decode(former, stored).fields();
    for (String name : ambiguous) {
      DocumentRecord.Field field = fields.get(StoredFields.number(collection, name));
      Bytes value =
          Bytes.wrap(
              ValueCbor.encode(
                  Objects.requireNonNull(kinds.kindOf(name)),
                  Objects.requireNonNull(content.get(name))));
      if (field == null || !(field.value().equals(value) || beganWith(name, field, value))) {
        return Optional.empty();
      }
    }
    return Optional.of(former);
  }

  /** Returns whether a first block of a field has a value. Two nodes may have written one each. */
  private boolean beganWith(String name, DocumentRecord.Field field, Bytes value) {
    Deque<Cid> unread = new ArrayDeque<>(field.heads().stream().map(Head::cid).toList());
    Set<Cid> seen = new HashSet<>(unread);
    while (!unread.isEmpty() && seen.size() <= BLOCKS_MAX) {
      EncodedBlock stored = target.blocks().block(unread.pop());
      Block block = stored == null ? null : BlockCodec.decode(stored.bytes());
      if (block != null && block.delta() instanceof Delta.Lww lww && lww.fieldName().equals(name)) {
        if (lww.priority() == 1
            && Objects.equals(value, DeltaCipher.plain(target.overlay(), block, lww.data()))) {
          return true;
        }
        block.heads().stream().filter(seen::add).forEach(unread::push);
      }
    }
    return false;
  }
}
