package io.defradb.db.write;

import io.defradb.dag.BlockCodec;
import io.defradb.db.apply.CommitList;
import io.defradb.db.keys.Head;
import io.defradb.db.location.BlockFinder;
import io.defradb.db.log.EncodedBlock;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the encryption key that a new commit block inherits from its parent blocks, so that an
 * encrypted document or field stays encrypted. It is the key of the first head that has one. Not
 * thread-safe.
 */
final class ChainKeys {
  private final BlockFinder blocks;
  private final CommitList commits;
  private final DeltaKeys keys;

  ChainKeys(BlockFinder blocks, CommitList commits, DeltaKeys keys) {
    this.blocks = blocks;
    this.commits = commits;
    this.keys = keys;
  }

  /** Returns the key, or {@code null} if no head is encrypted, or the keys are missing. */
  DeltaKeys.@Nullable DeltaKey inherited(List<Head> heads) {
    if (!keys.isAny()) {
      return null;
    }
    List<Head> sorted = new ArrayList<>(heads);
    sorted.sort(Comparator.comparing(head -> Bytes.wrap(head.cid().toBytes())));
    for (Head head : sorted) {
      Cid link = encryptionOf(head.cid());
      DeltaKeys.DeltaKey found = link == null ? null : keys.find(link);
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  /** Returns the CID of a block's key, or {@code null} if the block is not encrypted. */
  @Nullable Cid encryptionOf(Cid cid) {
    // Blocks of this transaction are not stored yet, and another writer may have created them.
    byte[] own = commits.block(cid);
    if (own != null) {
      return BlockCodec.isCommit(own) ? BlockCodec.decode(own).encryption() : null;
    }
    EncodedBlock stored = blocks.block(cid);
    return stored == null ? null : BlockCodec.decode(stored.bytes()).encryption();
  }
}
