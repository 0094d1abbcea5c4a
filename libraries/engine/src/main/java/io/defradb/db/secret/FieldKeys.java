package io.defradb.db.secret;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.EncryptionBlock;
import io.defradb.db.Transaction;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.local.Codec;
import io.defradb.db.local.GroupedTable;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.RecordKind;
import io.defradb.document.DocId;
import io.defradb.document.ValueCbor;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Stores the keys of one collection's secret values, and lists the keys that this node lacks. They
 * are separate from the keys of encrypted documents, which every reader of a document can obtain.
 * This class checks no permissions. For one transaction.
 *
 * <pre>
 * short ID u32be | 'k' | key digest              -> 01 if made on this node, else 00 | encryption block
 * short ID u32be | 'm' | DocID UUID | key digest -> name of the field whose key is missing
 * short ID u32be | 't' | DocID UUID              -> empty, see {@link #noteThirdParty}
 * </pre>
 */
public record FieldKeys(LocalState local, int shortId) {
  private static final Codec<Cid> DIGEST =
      Codec.BYTES.map(digest -> new Cid(Cid.DAG_CBOR, digest), Cid::digest);
  private static final Codec<DocId> UUID =
      new Codec<>(
          (it, out) -> out.raw(uuid(it)), in -> DocumentKey.docId(in.raw(DocumentKey.UUID_BYTES)));
  private static final GroupedTable<Integer, Cid, Stored> KEYS =
      GroupedTable.byCollection(
          RecordKind.FIELD_KEY,
          'k',
          DIGEST,
          new Codec<>(
              (it, out) -> out.bool(it.isOwn).raw(it.key.encode()),
              in -> new Stored(in.bool(), EncryptionBlock.decode(in.rest()))));
  private static final GroupedTable<Integer, Map.Entry<DocId, Cid>, String> MISSING =
      GroupedTable.byCollection(RecordKind.FIELD_KEY, 'm', UUID.and(DIGEST), Codec.UTF8);
  private static final GroupedTable<Integer, DocId, Boolean> THIRD_PARTY =
      GroupedTable.byCollection(RecordKind.FIELD_KEY, 't', UUID, Codec.EMPTY);

  private record Stored(boolean isOwn, EncryptionBlock key) {}

  /** The key of an applied block, which this node lacks. */
  public record Missing(DocId docId, String field, Cid key) {}

  /** Returns the keys of a collection that is not dropped. */
  public static FieldKeys of(Transaction transaction, CollectionVersion collection) {
    return new FieldKeys(
        transaction.local(), transaction.catalog().shortId(collection.collectionId()));
  }

  /** Stores a new random key, and returns the block of a delta that is encrypted with it. */
  public Block seal(Delta.Lww plain, List<Cid> heads, Bytes secret) {
    Cid key = put(new EncryptionBlock(plain.docId(), plain.fieldName(), secret), true);
    var sealed =
        new Delta.Lww(
            plain.docId(),
            plain.fieldName(),
            plain.priority(),
            plain.schemaVersionId(),
            SealedValues.seal(secret, plain.data()));
    return new Block(sealed, heads, List.of(), key, null);
  }

  /** Returns the CBOR value of a sealed block; CBOR null if this node lacks the key. */
  public Bytes open(Block sealed) {
    return keyOf(sealed)
        .map(key -> SealedValues.open(key.key(), ((Delta.Lww) sealed.delta()).data()))
        .orElse(ValueCbor.NULL);
  }

  /** Returns the key of a sealed block. A value that was copied to another field has no key. */
  public Optional<EncryptionBlock> keyOf(Block sealed) {
    var delta = (Delta.Lww) sealed.delta();
    return find(Objects.requireNonNull(sealed.encryption()))
        .filter(
            key -> key.docId().equals(delta.docId()) && delta.fieldName().equals(key.fieldName()));
  }

  /** Returns a stored key. */
  public Optional<EncryptionBlock> find(Cid key) {
    return KEYS.of(shortId).get(local, key).map(Stored::key);
  }

  /** Returns whether this node has made a key. */
  public boolean isOwn(Cid key) {
    return KEYS.of(shortId).get(local, key).filter(Stored::isOwn).isPresent();
  }

  /** Stores the key of another node, and returns whether an applied block has lacked it. */
  public boolean keep(EncryptionBlock key) {
    return MISSING.of(shortId).remove(local, Map.entry(key.docId(), put(key, false)));
  }

  /** Lists the key of a sealed block as missing, unless it is stored. */
  public void noteApplied(Block sealed) {
    var delta = (Delta.Lww) sealed.delta();
    Cid key = Objects.requireNonNull(sealed.encryption());
    if (find(key).isEmpty()) {
      MISSING.of(shortId).put(local, Map.entry(delta.docId(), key), delta.fieldName());
    }
  }

  /** Deletes the key of a sealed block that is removed. */
  public void forget(Block sealed) {
    Cid key = Objects.requireNonNull(sealed.encryption());
    if (keyOf(sealed).isPresent()) {
      KEYS.of(shortId).delete(local, key);
    }
    MISSING.of(shortId).delete(local, Map.entry(((Delta.Lww) sealed.delta()).docId(), key));
  }

  /** Deletes the record of {@link #noteThirdParty}. */
  public void forgetThirdParty(DocId docId) {
    THIRD_PARTY.of(shortId).delete(local, docId);
  }

  /** Returns at most {@code max} missing keys of a document. */
  public List<Missing> missing(DocId docId, int max) {
    return list(MISSING.of(shortId).startingWith(UUID, docId).page(local, null, max));
  }

  /** Returns at most {@code max} missing keys after {@code last}; {@code null} = from the first. */
  public List<Missing> missingAfter(@Nullable Missing last, int max) {
    return list(
        MISSING
            .of(shortId)
            .page(local, last == null ? null : Map.entry(last.docId, last.key), max));
  }

  /** Records that a key of a document has come from another peer than the document itself. */
  public void noteThirdParty(DocId docId) {
    THIRD_PARTY.of(shortId).put(local, docId, true);
  }

  /** Returns whether {@link #noteThirdParty} was called for a document. */
  public boolean hasThirdParty(DocId docId) {
    return THIRD_PARTY.of(shortId).contains(local, docId);
  }

  private Cid put(EncryptionBlock key, boolean isOwn) {
    Cid cid = BlockCodec.cid(key.encode());
    if (isOwn || find(cid).isEmpty()) {
      KEYS.of(shortId).put(local, cid, new Stored(isOwn, key));
    }
    return cid;
  }

  private static List<Missing> list(Map<Map.Entry<DocId, Cid>, String> page) {
    return page.entrySet().stream()
        .map(it -> new Missing(it.getKey().getKey(), it.getValue(), it.getKey().getValue()))
        .toList();
  }

  private static byte[] uuid(DocId docId) {
    byte[] uuid = DocumentKey.uuid(docId);
    if (uuid == null) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "the key of a field has a malformed DocID");
    }
    return uuid;
  }
}
