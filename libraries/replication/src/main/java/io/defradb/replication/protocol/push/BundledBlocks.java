package io.defradb.replication.protocol.push;

import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.db.CommitReader;
import io.defradb.db.log.EncodedBlock;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Selects the blocks to send to a peer along with a commit, so that the peer need not request them
 * separately. These are its signature and fields, and older commits with theirs, newest first, up
 * to a size limit. Not thread-safe.
 */
public final class BundledBlocks {
  private static final int COMMITS_MAX = 64;
  private static final int CALL_BYTES_MAX = 64 << 10;

  /** This limit is smaller, because a message on a topic arrives from several peers. */
  private static final int TOPIC_BYTES_MAX = 8 << 10;

  private final CommitReader commits;
  private final List<EncodedBlock> below = new ArrayList<>();
  private final Map<Cid, EncodedBlock> all = new HashMap<>();
  private final int bytesMax;
  private int bytes;

  private BundledBlocks(CommitReader commits, int bytesMax) {
    this.commits = commits;
    this.bytesMax = bytesMax;
  }

  /**
   * Selects the blocks for a call to one peer.
   *
   * @param isLacking returns whether the peer probably lacks an older commit
   */
  public static BundledBlocks ofCall(CommitReader commits, Cid tip, Predicate<Cid> isLacking) {
    return new BundledBlocks(commits, CALL_BYTES_MAX).walk(tip, isLacking);
  }

  /** Selects the blocks for a message on a topic, like {@link #ofCall}. */
  public static BundledBlocks ofTopic(CommitReader commits, Cid tip, Predicate<Cid> isLacking) {
    return new BundledBlocks(commits, TOPIC_BYTES_MAX).walk(tip, isLacking);
  }

  /** Returns the selected blocks, without the commit itself. */
  public List<Bytes> blocks() {
    return below.stream().map(block -> Bytes.wrap(block.bytes())).toList();
  }

  /** Returns the commit and the selected blocks by their CIDs. */
  public Map<Cid, EncodedBlock> byCid() {
    return all;
  }

  private BundledBlocks walk(Cid tip, Predicate<Cid> isLacking) {
    Set<Cid> seen = new HashSet<>();
    Deque<Cid> open = new ArrayDeque<>(List.of(tip));
    while (!open.isEmpty() && seen.size() < COMMITS_MAX && bytes < bytesMax) {
      Cid cid = open.remove();
      EncodedBlock block = seen.add(cid) ? commits.encoded(cid) : null;
      if (block != null) {
        if (cid.equals(tip)) {
          all.put(cid, block);
        } else {
          add(block);
        }
        Block commit = block.commit() == null ? BlockCodec.read(block.bytes()) : block.commit();
        addParts(commit);
        commit.heads().stream().filter(isLacking).forEach(open::add);
      }
    }
    return this;
  }

  private void addParts(Block commit) {
    add(commit.signature());
    for (DagLink link : commit.links()) {
      EncodedBlock part = add(link.cid());
      if (part != null) {
        add(BlockCodec.signature(part.bytes()));
      }
    }
  }

  private @Nullable EncodedBlock add(@Nullable Cid cid) {
    EncodedBlock block = cid == null ? null : commits.encoded(cid);
    return block == null ? null : add(block);
  }

  private @Nullable EncodedBlock add(EncodedBlock block) {
    if (bytes + block.bytes().length > bytesMax) {
      return null; // the receiver requests it
    }
    bytes += block.bytes().length;
    below.add(block);
    all.put(block.cid(), block);
    return block;
  }
}
