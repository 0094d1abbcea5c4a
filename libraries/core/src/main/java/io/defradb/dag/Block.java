package io.defradb.dag;

import io.defradb.crdt.Delta;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A content-addressed commit block in the Merkle DAG of a document or collection: one CRDT delta,
 * with links to earlier and related blocks.
 *
 * @param heads previous blocks of the same chain, sorted by CID text
 * @param links blocks that a composite or collection block covers, sorted by CID text
 * @param encryption CID of the block with the key of {@code delta.data}; null if not encrypted
 * @param signature CID of the signature block; null if unsigned
 */
public record Block(
    Delta delta,
    List<Cid> heads,
    List<DagLink> links,
    @Nullable Cid encryption,
    @Nullable Cid signature) {
  public Block {
    heads = List.copyOf(heads);
    links = List.copyOf(links);
  }

  /**
   * Returns the CIDs that this block links to: heads, links and signature. The encryption block is
   * not included, because keys are exchanged separately.
   */
  public List<Cid> below() {
    List<Cid> below = new ArrayList<>(heads);
    links.forEach(link -> below.add(link.cid()));
    if (signature != null) {
      below.add(signature);
    }
    return below;
  }
}
