package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.SignatureCheck;
import io.defradb.db.CommitAccess;
import io.defradb.db.account.UnseenConflicts;
import io.defradb.db.apply.DeltaCipher;
import io.defradb.db.apply.HeadSet;
import io.defradb.db.keys.Head;
import io.defradb.db.local.LocalState;
import io.defradb.db.log.EncodedBlock;
import io.defradb.db.log.LogEntry;
import io.defradb.db.overlay.Overlay;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state shared by all documents while commits are merged in one transaction: write buffer,
 * block source and verified signatures. Not thread-safe.
 */
final class MergeContext {
  private final Overlay overlay;
  private final MergeSource source;
  private final SignatureCheck signatures;
  private final DeferredFields deferredFields;
  private final UnseenConflicts unseenConflicts;

  /** The composite of each field block that this merge has applied. */
  private final Map<Cid, Cid> composites = new HashMap<>();

  /** The DIDs of verified signers, by commit. An entry is removed when its commit is applied. */
  private final Map<Cid, String> signers = new HashMap<>();

  private List<MergePlan.Step> planned = List.of();

  /** A signed child of each first commit of the plan; {@code null} until it is needed. */
  private @Nullable Map<Cid, Cid> successors;

  MergeContext(Overlay overlay, MergeSource source, SignatureCheck signatures, LocalState local) {
    this.overlay = overlay;
    this.source = source;
    this.signatures = signatures;
    this.deferredFields = new DeferredFields(local);
    this.unseenConflicts = new UnseenConflicts(local);
  }

  Overlay overlay() {
    return overlay;
  }

  MergeSource source() {
    return source;
  }

  DeferredFields deferredFields() {
    return deferredFields;
  }

  UnseenConflicts unseenConflicts() {
    return unseenConflicts;
  }

  /** Sets the plan in which {@link #author} looks for successors. */
  void use(MergePlan plan) {
    planned = plan.steps();
    successors = null;
  }

  /**
   * Verifies the signature of a commit that is to be applied.
   *
   * @return the signer's DID, or {@code null} if it is unsigned
   */
  @Nullable String signer(Cid cid, Block commit) {
    Cid signature = commit.signature();
    return signature == null
        ? null
        : signers.computeIfAbsent(
            cid, _ -> signatures.signer(commit, source.requireRaw(signature)));
  }

  /** Frees the memory of {@link #signer} for a commit that this transaction does not apply. */
  void forgetSigner(Cid cid) {
    signers.remove(cid);
  }

  private Map<Cid, Cid> successors() {
    if (successors == null) {
      Map<Cid, Cid> found = new HashMap<>();
      for (MergePlan.Step step : planned) {
        Block commit = source.requireBlock(step.cid());
        if (!step.isChain() && commit.delta().priority() == 2 && commit.signature() != null) {
          commit.heads().forEach(first -> found.putIfAbsent(first, step.cid()));
        }
      }
      successors = found;
    }
    return successors;
  }

  /** See {@link io.defradb.db.OfferedCommit#author}. */
  @Nullable String author(Cid cid, Block commit) {
    Cid successor =
        commit.signature() == null && commit.heads().isEmpty() ? successors().get(cid) : null;
    return successor == null
        ? signer(cid, commit)
        : signer(successor, source.requireBlock(successor));
  }

  /**
   * Verifies the block's signature and adds block and signature to {@code blocks}.
   *
   * @return the signer's DID, or {@code null} if it is unsigned
   */
  @Nullable String store(Cid cid, Block block, List<EncodedBlock> blocks) {
    Cid signature = block.signature();
    String signer = null;
    if (signature != null) {
      Bytes raw = source.requireRaw(signature);
      String known = signers.remove(cid);
      signer = known == null ? signatures.signer(block, raw) : known;
      // It is valid for this block only, so it is new, too. The log need not store its CID.
      add(signature, raw, null, blocks);
    }
    add(cid, source.requireRaw(cid), block, blocks);
    return signer;
  }

  /**
   * Throws PEER_FAULT unless the block's priority is one above that of its highest parent: a block
   * with an arbitrary priority could win against all later writes. A parent of another document is
   * rejected, too, because readers would continue into that document.
   *
   * @param collection the block's collection
   * @param heads known heads of its chain, so that their blocks need not be read
   */
  void requireHeight(CollectionVersion collection, Block block, HeadSet heads) {
    long greatest = 0;
    for (Cid parent : block.heads()) {
      greatest =
          Math.max(greatest, height(parent, collection, CommitAccess.docId(block.delta()), heads));
    }
    if (block.delta().priority() != greatest + 1) {
      throw MergeSource.wrongPriority();
    }
  }

  private long height(Cid cid, CollectionVersion collection, @Nullable DocId docId, HeadSet heads) {
    for (Head head : heads.heads()) {
      if (head.cid().equals(cid)) {
        return head.height();
      }
    }
    long cutHeight = source.pruned().cutHeight(cid);
    if (cutHeight > 0) {
      return cutHeight;
    }
    Delta parent = source.requireBlock(cid).delta();
    if (!Objects.equals(CommitAccess.docId(parent), docId)
        || docId != null && !source.canBeOf(collection, parent)) {
      throw MergeSource.fault("a parent belongs to another document");
    }
    return parent.priority();
  }

  private void add(Cid cid, Bytes raw, @Nullable Block commit, List<EncodedBlock> blocks) {
    blocks.add(new EncodedBlock(cid, raw.unsafeArray(), commit));
    source.noteApplied(cid, raw);
  }

  /** Records the commit that contains an applied field block. */
  void noteCommitOf(Cid fieldBlock, Cid composite) {
    composites.put(fieldBlock, composite);
  }

  /** Returns the commit that contained an applied field block, or {@code null} if it is unknown. */
  @Nullable Cid commitOf(Cid fieldBlock) {
    Cid here = composites.get(fieldBlock);
    return here != null ? here : source.entry(fieldBlock).map(LogEntry::cid).orElse(null);
  }

  /** Returns the decrypted CBOR value of a field block whose key is stored. */
  Bytes value(Block fieldBlock) {
    Bytes plain = DeltaCipher.plain(overlay, fieldBlock, MergeSource.data(fieldBlock.delta()));
    if (plain == null) {
      throw new IllegalStateException("the keys were checked before");
    }
    return plain;
  }
}
