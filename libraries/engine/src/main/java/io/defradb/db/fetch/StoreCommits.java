package io.defradb.db.fetch;

import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.EncryptionBlock;
import io.defradb.db.CommitReader;
import io.defradb.db.apply.CommitList;
import io.defradb.db.apply.HeadList;
import io.defradb.db.catalog.CatalogStore;
import io.defradb.db.catalog.TransactionCatalog;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.keys.Head;
import io.defradb.db.keys.RecordView;
import io.defradb.db.location.BlockFinder;
import io.defradb.db.log.EncodedBlock;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogKeys;
import io.defradb.db.overlay.Overlay;
import io.defradb.db.retention.marker.Markers;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the commit history from the key-value store for one transaction: blocks by CID, and the
 * heads (latest commits) of documents and collections. Not thread-safe.
 */
public final class StoreCommits implements CommitReader {
  private final Overlay overlay;
  private final TransactionCatalog catalog;
  private final BlockFinder finder;
  private final BlockSource blocks;

  /**
   * Creates the reader of one transaction.
   *
   * @param lastSeq the newest log entry that is guaranteed to be visible in {@code overlay}
   */
  public StoreCommits(
      Overlay overlay,
      TransactionCatalog catalog,
      BlockFinder finder,
      CommitList own,
      BlockCache recent,
      long lastSeq) {
    this.overlay = overlay;
    this.catalog = catalog;
    this.finder = finder;
    this.blocks = new BlockSource(overlay, finder, own, recent, lastSeq);
  }

  @Override
  public @Nullable Bytes raw(Cid cid) {
    return blocks.raw(cid);
  }

  @Override
  public @Nullable EncodedBlock encoded(Cid cid) {
    EncodedBlock prefetched = blocks.prefetched(cid);
    return prefetched == null ? CommitReader.super.encoded(cid) : prefetched;
  }

  @Override
  public void prefetch(long seq) {
    blocks.prefetch(seq);
  }

  @Override
  public Optional<LogEntry> entry(Cid cid) {
    return Optional.ofNullable(finder.entry(cid)).filter(it -> it.seq() < LogKeys.PROVISIONAL);
  }

  @Override
  public Optional<Block> block(Cid cid) {
    Bytes raw = raw(cid);
    if (raw == null || !BlockCodec.isCommit(raw.unsafeArray())) {
      return Optional.empty();
    }
    return Optional.of(BlockCodec.read(raw.unsafeArray()));
  }

  @Override
  public void scanEncrypted(Predicate<DocId> visitor) {
    try (Cursor keys = overlay.snapshot().cursor(ColumnFamilies.ENCRYPTION, KeyRange.ALL, false)) {
      while (keys.next() && visitor.test(EncryptionBlock.decode(keys.value()).docId())) {
        overlay.check();
      }
    }
  }

  @Override
  public Optional<DocumentHeads> heads(DocId docId) {
    Stored stored = find(docId);
    return stored == null
        ? Optional.empty()
        : Optional.of(heads(docId, stored.collectionId, stored.record.array()));
  }

  /** Decodes only the heads of the document, not its values. */
  @Override
  public Optional<List<Cid>> compositeHeads(DocId docId) {
    Stored stored = find(docId);
    return stored == null ? Optional.empty() : Optional.of(sorted(stored.record.heads()));
  }

  private record Stored(String collectionId, RecordView record) {}

  /**
   * Finds a document. If several collections have it, a protected one takes precedence: otherwise a
   * principal without access could have it created in an open collection and read it there.
   */
  private @Nullable Stored find(DocId docId) {
    Stored open = null;
    for (Map.Entry<Integer, String> collection :
        catalog.state().collectionsByShortId().entrySet()) {
      boolean isProtected = isProtected(collection.getValue());
      byte[] key = open == null || isProtected ? DocumentKey.of(collection.getKey(), docId) : null;
      byte[] record = key == null ? null : overlay.get(ColumnFamilies.STATE, key);
      if (record != null) {
        var found = new Stored(collection.getValue(), new RecordView(record));
        if (isProtected) {
          return found;
        }
        open = found;
      }
    }
    return open;
  }

  /** Returns whether the collection has a policy, which is the same in all its versions. */
  private boolean isProtected(String collectionId) {
    for (CollectionVersion version : catalog.state().versionsOf(collectionId)) {
      if (version.policy() != null) {
        return true;
      }
    }
    return false;
  }

  private DocumentHeads heads(DocId docId, String collectionId, byte[] encoded) {
    DocumentRecord record = DocumentRecord.decode(encoded, docId, catalog);
    List<CollectionVersion> versions = catalog.state().versionsOf(collectionId);
    List<FieldHeads> fields = new ArrayList<>();
    record
        .fields()
        .forEach((number, field) -> {
          fields.add(new FieldHeads(name(versions, number), number, cids(field.heads())));
        });
    return new DocumentHeads(docId, collectionId, cids(record.heads()), fields);
  }

  /** Returns the field's name from any version that has the field; empty if none has it. */
  private static String name(List<CollectionVersion> versions, int number) {
    for (CollectionVersion version : versions) {
      int index = version.indexOfNumber(number);
      if (index >= 0) {
        return version.fields().get(index).name();
      }
    }
    return "";
  }

  private static List<Cid> sorted(List<Cid> cids) {
    return cids.size() == 1 ? cids : cids.stream().sorted().toList();
  }

  private static List<Cid> cids(List<Head> heads) {
    if (heads.size() == 1) {
      return List.of(heads.getFirst().cid());
    }
    return heads.stream().map(Head::cid).sorted().toList();
  }

  @Override
  public Optional<Tip> tip(CollectionVersion collection, DocId docId) {
    byte[] key = DocumentKey.of(catalog.shortId(collection.collectionId()), docId);
    byte[] stored = key == null ? null : overlay.get(ColumnFamilies.STATE, key);
    if (stored == null) {
      return Optional.empty();
    }
    DocumentRecord record = DocumentRecord.decodeValues(stored);
    long height = record.heads().stream().mapToLong(Head::height).max().orElse(0);
    return Optional.of(new Tip(cids(record.heads()), height, record.lastSeq()));
  }

  /** Returns whether a document was stored before this transaction began. */
  public boolean wasStored(CollectionVersion collection, DocId docId) {
    byte[] key = DocumentKey.of(catalog.shortId(collection.collectionId()), docId);
    return key != null && overlay.snapshot().get(ColumnFamilies.STATE, key) != null;
  }

  @Override
  public Iterator<DocumentHeads> allHeads() {
    return new HeadsWalk(overlay, catalog.state().collectionsByShortId(), this::heads);
  }

  @Override
  public void scanHeads(
      CollectionVersion collection, DocId from, @Nullable DocId to, HeadVisitor visitor) {
    int shortId = catalog.shortId(collection.collectionId());
    try (Cursor documents =
        overlay.cursor(ColumnFamilies.STATE, DocumentKey.range(shortId, from, to))) {
      boolean isWanted = true;
      while (isWanted && documents.next()) {
        DocId docId = DocumentKey.docId(documents.key());
        isWanted = visitor.visit(docId, new RecordView(documents.value()).heads());
      }
    }
  }

  @Override
  public List<Cid> collectionHeads(CollectionVersion collection) {
    byte[] key = CatalogStore.collectionHeadsKey(collection.collectionId());
    return cids(HeadList.decode(overlay.get(ColumnFamilies.SYSTEM, key)));
  }

  @Override
  public boolean isCut(DocId docId) {
    Stored stored = find(docId);
    return stored != null
        && new Markers(overlay, catalog::shortId).of(stored.collectionId, docId).cut() != null;
  }
}
