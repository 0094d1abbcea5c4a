package io.defradb.db.keys;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The only head of a register that was written once, without a signature or encryption. A record
 * stores its version instead of its digest, which is computed when it is needed. Not thread-safe.
 */
final class ImpliedHead extends AbstractList<Head> {
  final int version;
  final int field;
  final Bytes value;
  private final @Nullable Context context;
  private @Nullable Head head;

  /** The inputs of a block that the record of its document does not store. */
  record Context(DocId docId, VersionNumbers versions) {
    /** Returns the name of a field that is part of a version's ID, and so never changes. */
    @Nullable String name(@Nullable CollectionVersion version, int field) {
      int place = version == null ? -1 : version.indexOfNumber(field);
      return version == null || place < 0 || !StoredFields.isStored(version.fields().get(place))
          ? null
          : version.fields().get(place).name();
    }
  }

  ImpliedHead(@Nullable Context context, int version, int field, Bytes value) {
    this.context = context;
    this.version = version;
    this.field = field;
    this.value = value;
  }

  /** Returns the head for a block, or {@code null} if it cannot be computed again. */
  static @Nullable ImpliedHead of(Context context, int field, Cid cid, Block block) {
    if (!(block.delta() instanceof Delta.Lww register)
        || register.priority() != 1
        || !block.heads().isEmpty()
        || !block.links().isEmpty()
        || block.signature() != null
        || block.encryption() != null
        || cid.codec() != Cid.DAG_CBOR
        || !register.docId().equals(context.docId)) {
      return null;
    }
    int version = context.versions.number(register.schemaVersionId());
    if (!register.fieldName().equals(context.name(context.versions.version(version), field))) {
      return null;
    }
    var implied = new ImpliedHead(context, version, field, register.data());
    implied.head = new Head(cid, 1);
    return implied;
  }

  @Override
  public int size() {
    return 1;
  }

  @Override
  public Head get(int index) {
    Objects.checkIndex(index, 1);
    if (head == null) {
      head = new Head(BlockCodec.cid(BlockCodec.encode(block())), 1);
    }
    return head;
  }

  private Block block() {
    if (context == null) {
      throw new IllegalStateException("the record was decoded without the heads of its fields");
    }
    CollectionVersion written = context.versions.version(version);
    String name = context.name(written, field);
    if (written == null || name == null) {
      throw new DefraException(
          ErrorCode.CORRUPT, "a stored document has an unknown version", "DocID", context.docId);
    }
    var delta = new Delta.Lww(context.docId, name, 1, written.versionId(), value);
    return new Block(delta, List.of(), List.of(), null, null);
  }
}
