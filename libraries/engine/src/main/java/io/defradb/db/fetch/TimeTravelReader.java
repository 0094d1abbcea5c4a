package io.defradb.db.fetch;

import io.defradb.acp.Principal;
import io.defradb.crdt.Counter;
import io.defradb.crdt.CrdtType;
import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.dag.SealedBlocks;
import io.defradb.db.CommitAccess;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.apply.DeltaCipher;
import io.defradb.db.catalog.TransactionCatalog;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogImage;
import io.defradb.db.log.LogReader;
import io.defradb.db.overlay.Overlay;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.db.secret.FieldKeys;
import io.defradb.db.secret.SealedValues;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.ReceivedValueValidator;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/**
 * Rebuilds documents as they were at a given commit, by replaying that commit and its ancestors in
 * memory. Writes nothing. Not thread-safe. The error for a missing block has the Go node's message.
 */
final class TimeTravelReader {
  /** Approximate heap size of a commit without its value. */
  private static final int COMMIT_BYTES = 500;

  private final Overlay overlay;
  private final TransactionCatalog catalog;
  private final StoreCommits commits;
  private final Transaction transaction;
  private final Principal principal;

  TimeTravelReader(
      Overlay overlay,
      TransactionCatalog catalog,
      StoreCommits commits,
      Transaction transaction,
      Principal principal) {
    this.transaction = transaction;
    this.principal = principal;
    this.overlay = overlay;
    this.catalog = catalog;
    this.commits = commits;
  }

  /** Implements {@link io.defradb.db.DocumentReader#asOf}, but includes deleted documents. */
  List<StoredDocument> at(CollectionVersion collection, Cid cid, LongConsumer held) {
    Delta tip = block(cid).delta();
    if (!isOf(collection, tip.schemaVersionId())) {
      return List.of();
    }
    DocId docId = CommitAccess.docId(tip);
    if (docId != null && commits.isCut(docId)) {
      return List.of(fromImage(collection, docId, cid));
    }
    List<StoredDocument> documents = new ArrayList<>();
    for (Map.Entry<DocId, Past> past : reached(collection, cid, held).entrySet()) {
      // Below a commit of one collection's chain there can be documents of other collections.
      boolean isOwn = commits.tip(collection, past.getKey()).isPresent();
      if (isOwn && past.getValue().exists(collection)) {
        documents.add(past.getValue().document(collection, past.getKey()));
      }
    }
    return documents;
  }

  /**
   * Returns every document below {@code cid} with its part of the graph, except documents that are
   * known to belong to another collection.
   */
  private TreeMap<DocId, Past> reached(CollectionVersion collection, Cid cid, LongConsumer held) {
    TreeMap<DocId, Past> reached = new TreeMap<>();
    Set<Cid> seen = new HashSet<>();
    Deque<Cid> open = new ArrayDeque<>(List.of(cid));
    while (!open.isEmpty()) {
      Cid next = open.remove();
      if (!seen.add(next)) {
        continue;
      }
      held.accept(COMMIT_BYTES);
      Block block = block(next);
      String versionId = block.delta().schemaVersionId();
      if (!(block.delta() instanceof Delta.Collection)
          && !isOf(collection, versionId)
          && catalog.byVersionId(versionId).isPresent()) {
        continue;
      }
      open.addAll(block.heads());
      switch (block.delta()) {
        case Delta.Composite composite ->
            reached
                .computeIfAbsent(composite.docId(), _ -> new Past(held))
                .add(next, block, composite);
        case Delta.Field field ->
            reached.computeIfAbsent(field.docId(), _ -> new Past(held)).add(block);
        case Delta.Collection _ -> block.links().forEach(link -> open.add(link.cid()));
      }
    }
    return reached;
  }

  /** Returns a document whose history is cut, as this node had it after applying a commit. */
  private StoredDocument fromImage(CollectionVersion collection, DocId docId, Cid cid) {
    LogEntry entry =
        commits
            .entry(cid)
            .filter(found -> cid.equals(found.cid()))
            .orElseThrow(() -> HistoryCut.missing(docId));
    Map<String, Bytes> values =
        new LogReader(overlay.snapshot())
            .image(entry.seq())
            .map(LogImage::after)
            .orElseThrow(() -> HistoryCut.missing(docId));
    return new ValuesDocument(
        collection, docId, false, List.of(cid), entry.schemaVersionId(), values);
  }

  private Block block(Cid cid) {
    return commits.block(cid).orElseThrow(() -> missing(cid));
  }

  private boolean isOf(CollectionVersion collection, String versionId) {
    return catalog
        .byVersionId(versionId)
        .map(version -> version.collectionId().equals(collection.collectionId()))
        .orElse(false);
  }

  /** The commits of one document. */
  private final class Past {
    private final LongConsumer held;
    private final Set<Cid> heads = new TreeSet<>();
    private final Set<Cid> covered = new HashSet<>();
    private final List<Block> fieldBlocks = new ArrayList<>();
    private boolean isDeleted;
    private long height;
    private String schemaVersionId = "";

    Past(LongConsumer held) {
      this.held = held;
    }

    void add(Cid cid, Block block, Delta.Composite composite) {
      heads.add(cid);
      covered.addAll(block.heads());
      isDeleted |= composite.isDelete();
      if (composite.priority() > height) {
        height = composite.priority();
        schemaVersionId = composite.schemaVersionId();
      }
      for (DagLink link : block.links()) {
        keep(block(link.cid()));
      }
    }

    /** Returns whether there is a document. Commits of a single field that unset it leave none. */
    boolean exists(CollectionVersion collection) {
      return height > 0
          || values(collection, fieldBlocks).values().stream()
              .anyMatch(it -> !it.equals(ValueCbor.NULL));
    }

    /**
     * Adds a block of a field that was requested by its own CID; the document's other fields are
     * unset.
     */
    void add(Block ofField) {
      schemaVersionId = ofField.delta().schemaVersionId();
      keep(ofField);
    }

    private void keep(Block ofField) {
      long dataBytes = ofField.delta() instanceof Delta.Lww lww ? lww.data().length() : 0;
      held.accept(COMMIT_BYTES + dataBytes);
      fieldBlocks.add(ofField);
    }

    StoredDocument document(CollectionVersion collection, DocId docId) {
      heads.removeAll(covered);
      fieldBlocks.sort(Comparator.comparingLong(block -> block.delta().priority()));
      return new ValuesDocument(
          collection,
          docId,
          isDeleted,
          List.copyOf(heads),
          schemaVersionId,
          values(collection, fieldBlocks));
    }
  }

  private Map<String, Bytes> values(CollectionVersion collection, List<Block> fieldBlocks) {
    Map<String, Bytes> values = new HashMap<>();
    Map<String, Long> priorities = new HashMap<>();
    for (Block block : fieldBlocks) {
      if (block.delta() instanceof Delta.Lww lww) {
        Bytes data =
            SealedBlocks.isSealed(block)
                ? secret(collection, block, lww)
                : plain(kind(collection, lww.fieldName()), block, lww.data());
        Bytes current = values.getOrDefault(lww.fieldName(), ValueCbor.NULL);
        long priority = priorities.getOrDefault(lww.fieldName(), 0L);
        if (SealedValues.wins(priority, current, block, data)) {
          values.put(lww.fieldName(), data);
          priorities.put(lww.fieldName(), lww.priority());
        }
      } else if (block.delta() instanceof Delta.Counter counter) {
        FieldKind kind = kind(collection, counter.fieldName());
        Value before =
            ValueCbor.decode(kind, values.getOrDefault(counter.fieldName(), ValueCbor.NULL));
        Value amount = ValueCbor.decode(kind, plain(kind, block, counter.data()));
        Value sum = Counter.add(CrdtType.PN_COUNTER, kind, before, amount);
        values.put(counter.fieldName(), Bytes.wrap(ValueCbor.encode(kind, sum)));
      }
    }
    return values;
  }

  private Bytes secret(CollectionVersion collection, Block block, Delta.Lww delta) {
    return transaction.fields(principal).mayRead(collection, delta.docId(), delta.fieldName())
        ? ReceivedValueValidator.orNull(
            kind(collection, delta.fieldName()), FieldKeys.of(transaction, collection).open(block))
        : ValueCbor.NULL;
  }

  private Bytes plain(FieldKind kind, Block block, Bytes data) {
    Bytes plain = DeltaCipher.plain(overlay, block, data);
    return plain == null ? ValueCbor.NULL : ReceivedValueValidator.orNull(kind, plain);
  }

  private static FieldKind kind(CollectionVersion collection, String field) {
    return collection.field(field).map(StoredFields::kind).orElse(FieldKind.JSON);
  }

  static DefraException missing(Cid cid) {
    return new DefraException(
        ErrorCode.BLOCK_NOT_FOUND,
        "seek failed: (version fetcher) failed to get block in blockstore: ipld: could not find "
            + cid,
        "Target",
        cid);
  }
}
