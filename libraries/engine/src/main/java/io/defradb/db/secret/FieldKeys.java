package io.defradb.db.secret;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.EncryptionBlock;
import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.Transaction;
import io.defradb.db.keys.DocumentKey;
import io.defradb.document.DocId;
import io.defradb.document.ValueCbor;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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
    return Optional.ofNullable(local.get(Space.FIELD_KEY, name('k', null, key)))
        .map(stored -> EncryptionBlock.decode(Arrays.copyOfRange(stored, 1, stored.length)));
  }

  /** Returns whether this node has made a key. */
  public boolean isOwn(Cid key) {
    byte[] stored = local.get(Space.FIELD_KEY, name('k', null, key));
    return stored != null && stored[0] == 1;
  }

  /** Stores the key of another node, and returns whether an applied block has lacked it. */
  public boolean keep(EncryptionBlock key) {
    byte[] missing = name('m', key.docId(), put(key, false));
    boolean wasMissing = local.get(Space.FIELD_KEY, missing) != null;
    if (wasMissing) {
      local.delete(Space.FIELD_KEY, missing);
    }
    return wasMissing;
  }

  /** Lists the key of a sealed block as missing, unless it is stored. */
  public void noteApplied(Block sealed) {
    var delta = (Delta.Lww) sealed.delta();
    Cid key = Objects.requireNonNull(sealed.encryption());
    if (find(key).isEmpty()) {
      local.put(
          Space.FIELD_KEY, name('m', delta.docId(), key), Bytes.utf8(delta.fieldName()).toArray());
    }
  }

  /** Deletes the key of a sealed block that is removed. */
  public void forget(Block sealed) {
    Cid key = Objects.requireNonNull(sealed.encryption());
    if (keyOf(sealed).isPresent()) {
      local.delete(Space.FIELD_KEY, name('k', null, key));
    }
    local.delete(Space.FIELD_KEY, name('m', ((Delta.Lww) sealed.delta()).docId(), key));
  }

  /** Deletes the record of {@link #noteThirdParty}. */
  public void forgetThirdParty(DocId docId) {
    local.delete(Space.FIELD_KEY, name('t', docId, null));
  }

  /** Returns at most {@code max} missing keys of a document. */
  public List<Missing> missing(DocId docId, int max) {
    return decode(local.list(Space.FIELD_KEY, name('m', docId, null), max));
  }

  /** Returns at most {@code max} missing keys after {@code last}; {@code null} = from the first. */
  public List<Missing> missingAfter(@Nullable Missing last, int max) {
    byte[] prefix = name('m', null, null);
    byte[] from = last == null ? prefix : name('m', last.docId, last.key);
    return decode(local.list(Space.FIELD_KEY, prefix, Arrays.copyOf(from, from.length + 1), max));
  }

  /** Records that a key of a document has come from another peer than the document itself. */
  public void noteThirdParty(DocId docId) {
    local.put(Space.FIELD_KEY, name('t', docId, null), new byte[0]);
  }

  /** Returns whether {@link #noteThirdParty} was called for a document. */
  public boolean hasThirdParty(DocId docId) {
    return local.get(Space.FIELD_KEY, name('t', docId, null)) != null;
  }

  private Cid put(EncryptionBlock key, boolean isOwn) {
    byte[] block = key.encode();
    Cid cid = BlockCodec.cid(block);
    if (isOwn || find(cid).isEmpty()) {
      local.put(
          Space.FIELD_KEY,
          name('k', null, cid),
          ByteBuffer.allocate(1 + block.length).put((byte) (isOwn ? 1 : 0)).put(block).array());
    }
    return cid;
  }

  private static List<Missing> decode(List<LocalState.Entry> entries) {
    List<Missing> missing = new ArrayList<>();
    for (LocalState.Entry entry : entries) {
      byte[] name = entry.key();
      Bytes digest =
          Bytes.wrap(Arrays.copyOfRange(name, name.length - Cid.DIGEST_BYTES, name.length));
      missing.add(
          new Missing(
              DocumentKey.docId(name, Integer.BYTES + 1),
              Bytes.wrap(entry.value()).toUtf8(),
              new Cid(Cid.DAG_CBOR, digest)));
    }
    return missing;
  }

  private byte[] name(char kind, @Nullable DocId docId, @Nullable Cid key) {
    byte[] uuid = docId == null ? new byte[0] : DocumentKey.uuid(docId);
    if (uuid == null) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "the key of a field has a malformed DocID");
    }
    byte[] digest = key == null ? new byte[0] : key.digest().unsafeArray();
    return ByteBuffer.allocate(Integer.BYTES + 1 + uuid.length + digest.length)
        .putInt(shortId)
        .put((byte) kind)
        .put(uuid)
        .put(digest)
        .array();
  }
}
