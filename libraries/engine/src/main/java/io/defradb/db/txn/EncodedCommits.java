package io.defradb.db.txn;

import io.defradb.db.apply.Commit;
import io.defradb.db.location.IndexBatch;
import io.defradb.db.log.EncodedBlock;
import io.defradb.db.log.FrameWriter;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogKeys;
import io.defradb.multiformats.Cid;
import io.defradb.storage.ColumnFamily;
import java.util.ArrayList;
import java.util.List;

/** The frames of commits that form one transaction in the log. They lack only their keys. */
final class EncodedCommits {
  private final List<Commit> commits;
  private final List<byte[]> frames = new ArrayList<>();

  /** The index of the last commit of each frame. */
  private final List<Integer> ends = new ArrayList<>();

  /** Filled while the blocks are in the processor's cache, and before the commit's lock. */
  private final IndexBatch index = new IndexBatch();

  interface Target {
    void put(ColumnFamily column, byte[] key, byte[] value);
  }

  interface BlockVisitor {
    /** Receives a block with the numbers of its record and its frame. */
    void visit(Cid cid, long seq, long frame);
  }

  /** Encodes commits. Throws TOO_LARGE. */
  EncodedCommits(List<Commit> commits) {
    this.commits = commits;
    var writer = new FrameWriter();
    for (int i = 0; i < commits.size(); i++) {
      Commit first = commits.get(i);
      LogEntry entry = first.entry().inTransaction(i, commits.size());
      if (first.isCoveredByNext()) {
        Commit second = commits.get(++i);
        List<EncodedBlock> blocks = new ArrayList<>(first.blocks());
        blocks.addAll(second.blocks());
        writer.add(
            i,
            List.of(entry, second.entry().inTransaction(i, commits.size())),
            first.blocks().size(),
            blocks,
            second.impliesImage());
        index.add(blocks, i);
      } else {
        writer.add(i, List.of(entry), 0, first.blocks(), first.impliesImage());
        index.add(first.blocks(), i);
      }
      if (i == commits.size() - 1 || writer.isFull() || !writer.reaches(i + 2)) {
        frames.add(writer.finish(i));
        ends.add(i);
        writer = i == commits.size() - 1 ? writer : new FrameWriter();
      }
    }
  }

  /** Returns the blocks with the positions of their records. */
  IndexBatch index() {
    return index;
  }

  int size() {
    return commits.size();
  }

  /** Stores the frames and images, with sequence numbers that start at {@code firstSeq}. */
  void addTo(Target target, long firstSeq) {
    for (int i = 0; i < frames.size(); i++) {
      target.put(LogKeys.ENTRIES, LogKeys.seq(firstSeq + ends.get(i)), frames.get(i));
    }
    for (int i = 0; i < commits.size(); i++) {
      byte[] image = commits.get(i).image();
      if (image != null && !commits.get(i).impliesImage()) {
        target.put(LogKeys.IMAGES, LogKeys.seq(firstSeq + i), image);
      }
    }
  }

  void forEachBlock(long firstSeq, BlockVisitor visitor) {
    int frame = 0;
    for (int i = 0; i < commits.size(); i++) {
      frame += i > ends.get(frame) ? 1 : 0;
      long seq = firstSeq + i + (commits.get(i).isCoveredByNext() ? 1 : 0);
      for (EncodedBlock block : commits.get(i).blocks()) {
        visitor.visit(block.cid(), seq, firstSeq + ends.get(frame));
      }
    }
  }
}
