package io.defradb.db.restore;

import io.defradb.acp.RightsStore;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.dag.EncryptionBlock;
import io.defradb.dag.SealedBlocks;
import io.defradb.db.BlockMerger;
import io.defradb.db.CommitReader;
import io.defradb.db.MergeOutcome;
import io.defradb.db.Transaction;
import io.defradb.db.identity.Generations;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.log.LogEntry;
import io.defradb.db.merge.AcceptedHistory;
import io.defradb.db.retention.removal.Removal;
import io.defradb.db.secret.FieldKeys;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The commits that a document had at a point in the log, read into memory, from which the document
 * is built again. For one thread.
 */
final class EarlierDocument {
  private static final int COMMITS_MAX = 5_000;

  private final CollectionVersion collection;
  private final DocId docId;
  private final Set<Long> seqs = new TreeSet<>();
  private final Map<Cid, Bytes> blocks = new HashMap<>();
  private final Set<Cid> heads = new TreeSet<>();
  private final List<EncryptionBlock> fieldKeys = new ArrayList<>();
  private final Map<String, Value> undoneCreation = new HashMap<>();
  private final boolean hasThirdParty;
  private long bytes;

  /** Reads the history below {@code current}, the document's heads. */
  EarlierDocument(
      Transaction transaction,
      CollectionVersion collection,
      DocId docId,
      List<Cid> current,
      long point) {
    this.collection = collection;
    this.docId = docId;
    this.hasThirdParty = FieldKeys.of(transaction, collection).hasThirdParty(docId);
    CommitReader commits = transaction.commits();
    Set<Cid> seen = new HashSet<>(current);
    Set<Cid> parents = new HashSet<>();
    for (Deque<Cid> open = new ArrayDeque<>(current); !open.isEmpty(); ) {
      Cid cid = open.remove();
      LogEntry entry = commits.entry(cid).orElseThrow(() -> missing(cid));
      long seq = entry.seq();
      if (seq > point && entry.kind() == LogEntry.Kind.RETURN) {
        throw new UnreachablePointException(
            List.of(
                "the evicted document " + docId.text() + " has returned and changed since then"),
            false);
      }
      Block commit = commits.block(cid).orElseThrow(() -> missing(cid));
      seqs.add(seq);
      commit.heads().stream().filter(seen::add).forEach(open::add);
      if (seq <= point) {
        keep(transaction, cid);
        heads.add(cid);
        parents.addAll(commit.heads());
      } else if (commit.heads().isEmpty() && Generations.areCounted(collection)) {
        readCreation(transaction, commit);
      }
    }
    heads.removeAll(parents);
  }

  /** Keeps a block with its signature, its field blocks and their keys. */
  private void keep(Transaction transaction, Cid cid) {
    Bytes raw = transaction.commits().raw(cid);
    if (raw == null) {
      throw missing(cid);
    }
    blocks.put(cid, raw);
    bytes += raw.length();
    if (!BlockCodec.isCommit(raw.unsafeArray())) {
      return;
    }
    Block block = BlockCodec.read(raw.unsafeArray());
    if (SealedBlocks.isSealed(block)) {
      FieldKeys.of(transaction, collection).keyOf(block).ifPresent(fieldKeys::add);
    }
    Cid signature = block.signature();
    if (signature != null) {
      keep(transaction, signature);
    }
    block.links().forEach(link -> keep(transaction, link.cid()));
  }

  private void readCreation(Transaction transaction, Block commit) {
    for (DagLink link : commit.links()) {
      collection
          .field(link.name())
          .map(field ->
              ValueCbor.decode(StoredFields.kind(field), transaction.merger().value(link.cid())))
          .filter(value -> !value.isNull())
          .ifPresent(value -> undoneCreation.put(link.name(), value));
    }
  }

  private DefraException missing(Cid cid) {
    return new DefraException(
        ErrorCode.CORRUPT, "a block of the history is missing", "DocID", docId, "Cid", cid);
  }

  /** Returns the numbers of the log entries of all its commits, also of the later ones. */
  Set<Long> seqs() {
    return seqs;
  }

  /** Returns the size of the blocks in memory. */
  long bytes() {
    return bytes;
  }

  void discard(Removal removal) {
    removal.discard(collection, docId);
    RightsStore rights = removal.transaction().rights();
    if (heads.isEmpty() && rights.governs(collection)) {
      rights.unregister(collection, docId);
    }
    if (heads.isEmpty() && Generations.of(collection, undoneCreation) > 0) {
      Generations.forget(removal.transaction().local(), collection, undoneCreation);
    }
  }

  /** Applies the commits again, after the document and its log entries were removed. */
  void rebuild(Transaction transaction) {
    BlockMerger merger = transaction.merger();
    merger.keepFieldKeys(collection, fieldKeys);
    for (Cid head : heads) {
      MergeOutcome outcome;
      do {
        outcome = merger.merge(collection, head, blocks, COMMITS_MAX, AcceptedHistory.RECOVERED);
      } while (outcome instanceof MergeOutcome.Applied applied && !applied.isComplete());
      if (!(outcome instanceof MergeOutcome.Applied)) {
        throw missing(head);
      }
    }
    if (hasThirdParty && !heads.isEmpty()) {
      FieldKeys.of(transaction, collection).noteThirdParty(docId);
    }
  }
}
