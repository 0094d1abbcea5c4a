package io.defradb.db.apply;

import io.defradb.db.log.EncodedBlock;
import io.defradb.multiformats.Cid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the Merkle-CRDT commits of an open database transaction in order, and lets the
 * transaction read their blocks before they are stored. Not thread-safe.
 */
public final class CommitList {
  /** Approximate memory of a commit without its blocks and its image, in bytes. */
  private static final int COMMIT_BYTES = 400;

  private static final int CID_BYTES = 112;

  private final List<Commit> commits = new ArrayList<>();
  private final Map<Cid, byte[]> blocks = new HashMap<>();
  private int indexed;
  private long bytes;

  public void add(Commit commit) {
    commits.add(commit);
    bytes += bytesOf(commit);
  }

  private static long bytesOf(Commit commit) {
    long sum = COMMIT_BYTES + (long) CID_BYTES * commit.entry().heads().size();
    for (EncodedBlock block : commit.blocks()) {
      sum += CID_BYTES + 2L * block.bytes().length; // the block and its parts
    }
    byte[] image = commit.image();
    return image == null ? sum : sum + image.length;
  }

  /** Gives the last entry another time, if it is a commit. */
  public void stampLast(Instant time) {
    if (!commits.isEmpty() && last().entry().cid() != null) {
      Commit last = last();
      removeFrom(commits.size() - 1);
      add(new Commit(last.entry().at(time), last.blocks(), last.image(), last.stateKey()));
    }
  }

  Commit last() {
    return commits.getLast();
  }

  public void removeFrom(int size) {
    List<Commit> removed = commits.subList(size, commits.size());
    removed.forEach(commit -> bytes -= bytesOf(commit));
    removed.clear();
    if (indexed > size) {
      blocks.clear();
      indexed = 0;
    }
  }

  public List<Commit> all() {
    return Collections.unmodifiableList(commits);
  }

  public int size() {
    return commits.size();
  }

  public boolean isEmpty() {
    return commits.isEmpty();
  }

  /** Returns the approximate memory of all commits, in bytes. */
  public long bytes() {
    return bytes;
  }

  /** Returns the bytes of a block, or {@code null} if no commit contains it. */
  public byte @Nullable [] block(Cid cid) {
    for (; indexed < commits.size(); indexed++) {
      for (EncodedBlock block : commits.get(indexed).blocks()) {
        blocks.put(block.cid(), block.bytes());
      }
    }
    return blocks.get(cid);
  }
}
