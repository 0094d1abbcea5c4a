package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.SignatureCheck;
import io.defradb.db.CommitAccess;
import io.defradb.db.apply.Commit;
import io.defradb.db.apply.DeltaCipher;
import io.defradb.db.apply.HeadSet;
import io.defradb.db.keys.Head;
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
 * The state shared by all documents while a peer's commits are merged in one transaction: write
 * buffer, block source and verified signatures.
 *
 * @param links the composite of each field block applied in this merge
 * @param signers DIDs of verified signers, by commit; removed when the commit is applied
 * @param successors a signed child of each unsigned first commit
 */
record MergeContext(
    Overlay overlay,
    MergeSource source,
    SignatureCheck signatures,
    Map<Cid, Cid> links,
    Map<Cid, String> signers,
    Map<Cid, Cid> successors,
    DeferredFields deferredFields) {

  MergeContext(
      Overlay overlay,
      MergeSource source,
      SignatureCheck signatures,
      DeferredFields deferredFields) {
    this(
        overlay,
        source,
        signatures,
        new HashMap<>(),
        new HashMap<>(),
        new HashMap<>(),
        deferredFields);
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
            cid, any -> signatures.signer(commit, source.requireRaw(signature)));
  }

  /** Notes the signed commits of a plan that follow a first commit, for {@link #author}. */
  void noteSuccessors(MergePlan plan) {
    successors.clear();
    for (MergePlan.Step step : plan.steps()) {
      Block commit = source.requireBlock(step.cid());
      if (!step.isChain() && commit.delta().priority() == 2 && commit.signature() != null) {
        commit.heads().forEach(first -> successors.putIfAbsent(first, step.cid()));
      }
    }
  }

  /**
   * Returns the verified signer of a commit. The first commit of an ingested record is unsigned,
   * and belongs to the signer of its successor instead of the peer that passes it on.
   */
  @Nullable String author(Cid cid, Block commit) {
    Cid successor = commit.signature() == null ? successors.get(cid) : null;
    return successor == null || !commit.heads().isEmpty()
        ? signer(cid, commit)
        : signer(successor, source.requireBlock(successor));
  }

  /**
   * Verifies the block's signature and adds block and signature to {@code blocks}.
   *
   * @return the signer's DID, or {@code null} if it is unsigned
   */
  @Nullable String store(Cid cid, Block block, List<Commit.Encoded> blocks) {
    add(cid, source.requireRaw(cid), blocks);
    Cid signature = block.signature();
    if (signature == null) {
      return null;
    }
    Bytes raw = source.requireRaw(signature);
    String known = signers.remove(cid);
    String signer = known == null ? signatures.signer(block, raw) : known;
    add(signature, raw, blocks); // it is valid for this block only, so it is new, too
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
      throw MergeSource.fault("the priority is not one above the highest parent's");
    }
  }

  private long height(Cid cid, CollectionVersion collection, @Nullable DocId docId, HeadSet heads) {
    for (Head head : heads.heads()) {
      if (head.cid().equals(cid)) {
        return head.height();
      }
    }
    long cutHeight = source.cutHeight(cid);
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

  private void add(Cid cid, Bytes raw, List<Commit.Encoded> blocks) {
    blocks.add(new Commit.Encoded(cid, raw.unsafeArray()));
    source.noteApplied(cid, raw);
  }

  /** Returns the commit that contained an applied field block, or {@code null} if it is unknown. */
  @Nullable Cid commitOf(Cid fieldBlock) {
    Cid here = links.get(fieldBlock);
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
