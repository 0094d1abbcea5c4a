package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.db.Catalog;
import io.defradb.db.CommitAccess;
import io.defradb.db.CommitReader;
import io.defradb.db.MergeStep;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.apply.ApplyContext;
import io.defradb.db.apply.CommitList;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.local.LocalState;
import io.defradb.db.location.BlockFinder;
import io.defradb.db.log.LogEntry;
import io.defradb.db.overlay.Overlay;
import io.defradb.db.secret.FieldKeys;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gives the code that merges a peer's commits one place to look up blocks by CID, whether they were
 * just fetched or are already stored. Stored blocks may be applied or still pending. Not
 * thread-safe. The error for a missing block has the Go node's message.
 */
final class MergeSource {
  private final Overlay overlay;
  private final BlockFinder blocks;
  private final Catalog catalog;
  private final CommitReader stored;
  private final CommitList own;
  private final LocalState local;
  private final CommitDecoder decoder;
  private final RemovedCommits removed;
  private final PrunedBlocks pruned;
  private final Map<Cid, Bytes> appliedHere = new HashMap<>();

  /** Fetched blocks that the store lacks. A merge asks for each of them several times. */
  private final Set<Cid> absent = new HashSet<>();

  private Map<Cid, Bytes> fetched = Map.of();
  private Map<Cid, Block> decoded = Map.of();
  private MergeStep step = MergeStep.independent();

  /** The document of the current merge, if its collection did not have it before. */
  private @Nullable DocId newDocument;

  MergeSource(ApplyContext target, CommitReader stored, LocalState local, CommitDecoder decoder) {
    this.overlay = target.overlay();
    this.blocks = target.blocks();
    this.catalog = target.catalog();
    this.pruned = new PrunedBlocks(target.markers(), new NoticeStore(local, blocks::log));
    this.stored = stored;
    this.own = target.commits();
    this.local = local;
    this.decoder = decoder;
    this.removed = new RemovedCommits(catalog, stored);
  }

  /** Begins a merge, with the blocks that were fetched for it. */
  void begin(Map<Cid, Bytes> fetchedBlocks) {
    fetched = fetchedBlocks;
    absent.clear();
    newDocument = null;
  }

  /** Begins the merge of a commit, with the blocks that were fetched for it. */
  void begin(CollectionVersion collection, Cid tip, Map<Cid, Bytes> fetchedBlocks) {
    begin(fetchedBlocks);
    findAbsent(collection, tip);
    Bytes raw = raw(tip);
    if (raw != null && BlockCodec.isCommit(raw.unsafeArray())) {
      pruned.deselect();
      if (decode(tip, raw).delta() instanceof Delta.Composite delta) {
        pruned.select(collection.collectionId(), delta.docId());
      }
    }
    pruned.requireHistory(tip);
  }

  void useDecoded(Map<Cid, Block> blocks) {
    decoded = blocks;
  }

  void useStep(MergeStep next) {
    step = next;
  }

  MergeStep step() {
    return step;
  }

  PrunedBlocks pruned() {
    return pruned;
  }

  /**
   * Finds fetched blocks that the document's record proves to be new: all its commits and field
   * blocks if the collection lacks the document, and a commit above its heads. This saves their
   * look-ups by CID, which become slower as the store grows.
   */
  private void findAbsent(CollectionVersion collection, Cid tip) {
    if (!(fetchedDelta(tip) instanceof Delta.Composite delta) || !isKnownAs(collection, delta)) {
      return;
    }
    CommitReader.Tip current = stored.tip(collection, delta.docId()).orElse(null);
    if (current == null) {
      newDocument = delta.docId();
    } else if (delta.priority() > current.height()) {
      absent.add(tip);
    }
  }

  private boolean isKnownAs(CollectionVersion collection, Delta delta) {
    return catalog
        .byVersionId(delta.schemaVersionId())
        .filter(version -> version.collectionId().equals(collection.collectionId()))
        .isPresent();
  }

  /** Returns {@code null} if the block was not fetched, or is a signature. */
  private @Nullable Delta fetchedDelta(Cid cid) {
    Bytes raw = fetched.get(cid);
    return raw == null || !BlockCodec.isCommit(raw.unsafeArray()) ? null : decode(cid, raw).delta();
  }

  boolean hasNewDocument() {
    return newDocument != null;
  }

  private boolean isOfNewDocument(Cid cid) {
    Delta delta = newDocument == null ? null : fetchedDelta(cid);
    return delta != null && Objects.equals(CommitAccess.docId(delta), newDocument);
  }

  boolean isApplied(Cid cid) {
    if (appliedHere.containsKey(cid) || own.block(cid) != null || pruned.contains(cid)) {
      return true;
    }
    if (absent.contains(cid)) {
      return false;
    }
    long seq = isOfNewDocument(cid) ? 0 : blocks.seq(cid);
    if (seq == 0 && fetched.containsKey(cid)) {
      absent.add(cid);
    }
    return seq != 0 && !removed.contains(cid, seq);
  }

  byte[] pendingKey(Cid cid) {
    return overlay.snapshot().mask().key(cid);
  }

  boolean isStored(Cid cid) {
    return isApplied(cid) || isPending(cid);
  }

  boolean isPending(Cid cid) {
    return overlay.getUntracked(ColumnFamilies.PENDING, pendingKey(cid)) != null;
  }

  FieldKeys fieldKeys(int shortId) {
    return new FieldKeys(local, shortId);
  }

  boolean hasKey(@Nullable Cid encryption) {
    return encryption == null
        || overlay.getUntracked(ColumnFamilies.ENCRYPTION, encryption.digest().unsafeArray())
            != null;
  }

  /** See {@link io.defradb.db.BlockMerger#awaitedKeys}. */
  Set<Cid> awaitedKeys(Cid cid, Block commit) {
    if (!fieldName(commit.delta()).isEmpty()) {
      return Set.of(); // only whole commits wait for keys
    }
    return PendingCommitStore.find(
            local, PendingCommit.Reason.KEYS, CommitAccess.docId(commit.delta()), cid)
        .stream()
        .flatMap(pendingCommit -> pendingCommit.missing().stream())
        .filter(key -> !hasKey(key))
        .collect(Collectors.toSet());
  }

  /** See {@link CommitReader#entry}. */
  Optional<LogEntry> entry(Cid cid) {
    return stored.entry(cid);
  }

  /** Returns false if the block's schema version is known to belong to another collection. */
  boolean canBeOf(CollectionVersion collection, Delta delta) {
    return catalog
        .byVersionId(delta.schemaVersionId())
        .map(version -> version.collectionId().equals(collection.collectionId()))
        .orElse(true);
  }

  /** Returns whether any collection had the document before this merge. */
  boolean isDocument(DocId docId) {
    return stored.collectionOf(docId).isPresent();
  }

  /** Returns a block's bytes, or {@code null} if it is not available. */
  @Nullable Bytes raw(Cid cid) {
    Bytes found = fetched.get(cid);
    if (found == null) {
      found = appliedHere.get(cid);
    }
    if (found == null) {
      byte[] pending = overlay.getUntracked(ColumnFamilies.PENDING, pendingKey(cid));
      found = pending == null ? stored.raw(cid) : Bytes.wrap(pending);
    }
    return found;
  }

  /** Returns a decoded commit, or {@code null} if it is not available. */
  @Nullable Block block(Cid cid) {
    Bytes raw = raw(cid);
    return raw == null ? null : decode(cid, raw);
  }

  Block decode(Cid cid, Bytes raw) {
    step.useBriefly(3L * raw.length());
    Block known = decoded.get(cid);
    return known == null ? decoder.decode(cid, raw) : known;
  }

  Bytes requireRaw(Cid cid) {
    Bytes raw = raw(cid);
    if (raw == null) {
      throw new DefraException(ErrorCode.BLOCK_NOT_FOUND, "ipld: could not find " + cid);
    }
    return raw;
  }

  Block requireBlock(Cid cid) {
    return decode(cid, requireRaw(cid));
  }

  /** Records that the block is applied, and so part of the log. */
  void noteApplied(Cid cid, Bytes raw) {
    appliedHere.put(cid, raw);
    pruned.noteApplied(cid);
    byte[] key = pendingKey(cid);
    if (overlay.getUntracked(ColumnFamilies.PENDING, key) != null) {
      overlay.delete(ColumnFamilies.PENDING, key);
    }
  }

  static Bytes data(Delta delta) {
    if (delta instanceof Delta.Field field) {
      return field.data();
    }
    throw fault("a composite links to a block that is not a field's");
  }

  /** Returns the field's name; empty if the delta is not a field's. */
  static String fieldName(Delta delta) {
    return delta instanceof Delta.Field field ? field.fieldName() : "";
  }

  static DefraException wrongPriority() {
    return fault("the priority is not one above the highest parent's");
  }

  static DefraException fault(String text) {
    return new DefraException(ErrorCode.PEER_FAULT, "invalid commit: " + text);
  }
}
