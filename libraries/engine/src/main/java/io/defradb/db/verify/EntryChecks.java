package io.defradb.db.verify;

import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.SignatureCheck;
import io.defradb.db.index.IndexEntries;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.EncodedBlock;
import io.defradb.db.log.LogCodec;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogKeys;
import io.defradb.db.log.LogRecord;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.txn.Inspection;
import io.defradb.db.write.WriteRules;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The checks of single entries of each column family. They return the first damage of an entry. */
final class EntryChecks {
  private final SignatureCheck signatures = new SignatureCheck();

  Optional<Finding> log(Inspection view, StoredBlocks blocks, byte[] key, byte[] value) {
    return StoredBlocks.decode(LogKeys.seq(key), value).records().stream()
        .flatMap(record -> record(view, blocks, record).stream())
        .findFirst();
  }

  private Optional<Finding> record(Inspection view, StoredBlocks blocks, LogRecord record) {
    blocks.prefer(record);
    for (EncodedBlock stored : record.blocks()) {
      if (!view.blocks().isIndexed(stored.cid(), record)) {
        return block(stored.cid(), "its location is missing or wrong");
      }
      if (BlockCodec.isCommit(stored.bytes())
          && !isSigned(BlockCodec.read(stored.bytes()), blocks)) {
        return block(stored.cid(), "its signature is missing or invalid");
      }
    }
    return record.entries().stream()
        .flatMap(entry ->
            view.collectionOf(entry).flatMap(owner -> effect(view, blocks, owner, entry)).stream())
        .findFirst();
  }

  private boolean isSigned(Block block, StoredBlocks blocks) {
    Cid signature = block.signature();
    byte[] raw = signature == null ? null : blocks.raw(signature);
    if (raw == null) {
      return signature == null;
    }
    try {
      signatures.signer(block, Bytes.wrap(raw));
      return true;
    } catch (DefraException invalid) {
      return false;
    }
  }

  /**
   * Checks that the store still shows the effect of a log entry, unless it was removed on purpose.
   */
  private static Optional<Finding> effect(
      Inspection view, StoredBlocks blocks, CollectionVersion collection, LogEntry entry) {
    if (entry.kind() == LogEntry.Kind.COLLECTION) {
      List<Cid> heads = view.transaction().commits().collectionHeads(collection);
      return !heads.isEmpty()
              && Stream.concat(heads.stream(), entry.heads().stream())
                  .allMatch(cid -> view.blocks().seq(cid) != 0)
          ? Optional.empty()
          : Optional.of(
              new Finding(
                  Finding.Kind.HISTORY,
                  collection.name(),
                  "a commit of the collection is missing"));
    }
    DocId docId = entry.docId();
    if (docId == null || !entry.kind().isDocumentCommit()) {
      return Optional.empty();
    }
    byte[] record = view.overlay().get(ColumnFamilies.STATE, view.key(collection, docId));
    if (record != null && DocumentRecord.seq(record) >= entry.seq()) {
      return Optional.empty();
    }
    DocumentMarkers markers = view.markers(collection, docId);
    return markers.isErased() || markers.eviction() != null
        ? Optional.empty()
        : Optional.of(
            Finding.of(
                Finding.Kind.DOCUMENT,
                collection,
                docId,
                record == null ? "it is missing" : "it lacks a commit of the log"));
  }

  static Optional<Finding> document(
      Inspection view, StoredBlocks blocks, byte[] key, byte[] value) {
    CollectionVersion collection = view.collectionOf(key).orElse(null);
    if (collection == null) {
      return Optional.empty();
    }
    DocId docId = DocumentKey.docId(key);
    DocumentRecord record = view.record(key, value);
    Optional<String> difference;
    try {
      blocks.prefer(view.blocks().log().record(record.lastSeq()).orElse(null));
      difference =
          view.markers(collection, docId).isErased()
              ? Optional.of("it was erased")
              : new Replay(view, blocks, collection, docId, record).difference();
    } catch (DefraException failure) {
      Verifier.requireDamage(failure);
      return Optional.of(Finding.of(Finding.Kind.HISTORY, collection, docId, failure.getMessage()));
    }
    if (difference.isPresent()) {
      return Optional.of(Finding.of(Finding.Kind.DOCUMENT, collection, docId, difference.get()));
    }
    IndexEntries entries = view.indexEntries(collection);
    return entries.of(docId, record).stream()
        .map(Bytes::unsafeArray)
        .filter(entry ->
            entries.isMaintained(entry) && view.overlay().get(ColumnFamilies.INDEX, entry) == null)
        .findFirst()
        .filter(entry -> !IndexUpgrade.isPending(view, collection))
        .map(entry -> Finding.of(Finding.Kind.INDEX, collection, docId, "an index lacks it"))
        .or(() -> brokenRule(view, collection, docId, record));
  }

  private static Optional<Finding> brokenRule(
      Inspection view, CollectionVersion collection, DocId docId, DocumentRecord record) {
    return record.isDeleted() || !collection.isActive()
        ? Optional.empty()
        : new WriteRules(view.overlay(), view.transaction().catalog(), view.indexes(), collection)
            .broken(docId, StoredFields.values(collection, record))
            .map(rule -> Finding.of(Finding.Kind.RULE, collection, docId, rule));
  }

  static Optional<Finding> index(Inspection view, StoredBlocks blocks, byte[] key, byte[] value) {
    CollectionVersion collection = view.collectionOf(key).orElse(null);
    if (collection == null
        || !view.indexEntries(collection).isMaintained(key)
        || IndexUpgrade.isPending(view, collection)) {
      return Optional.empty();
    }
    DocId docId = DocumentKey.docId(key);
    byte[] record = view.overlay().get(ColumnFamilies.STATE, view.key(collection, docId));
    return record != null
            && view.indexEntries(collection)
                .of(docId, DocumentRecord.decodeValues(record))
                .contains(Bytes.wrap(key))
        ? Optional.empty()
        : Optional.of(
            Finding.of(Finding.Kind.INDEX, collection, docId, "an index has a wrong entry for it"));
  }

  /** Checks a block that is stored under its digest. */
  static Optional<Finding> digest(Inspection view, StoredBlocks blocks, byte[] key, byte[] value) {
    Cid cid = BlockCodec.cid(value);
    return Arrays.equals(key, cid.digest().unsafeArray())
            || Arrays.equals(key, view.overlay().snapshot().mask().key(cid))
        ? Optional.empty()
        : block(cid, "it does not match its CID");
  }

  static Optional<Finding> image(Inspection view, StoredBlocks blocks, byte[] key, byte[] value) {
    LogCodec.decodeImage(value);
    return Optional.empty();
  }

  static Optional<Finding> local(Inspection view, StoredBlocks blocks, byte[] key, byte[] value) {
    return !RecordKind.LOST_DOCUMENT.has(key)
        ? Optional.empty()
        : Optional.of(LostDocument.decode(key, value))
            .filter(lost -> lost.isMissing(view.transaction()))
            .map(lost -> lost.toFinding(view));
  }

  private static Optional<Finding> block(Cid cid, String detail) {
    return Optional.of(new Finding(Finding.Kind.BLOCK, cid.toString(), detail));
  }
}
