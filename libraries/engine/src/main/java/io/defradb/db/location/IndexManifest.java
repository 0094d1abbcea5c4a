package io.defradb.db.location;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lists the stored runs of the index.
 *
 * @param runs the oldest first
 * @param filedSeq the blocks of later records are read from the log at the next opening
 * @param formerSeq the index of store format 2 finds the records up to this number; 0 = it is gone
 * @param convertedSeq the runs have the records of that index up to this number
 */
record IndexManifest(List<IndexRun> runs, long filedSeq, long formerSeq, long convertedSeq) {
  /** It follows the runs, so that a new table file does not overlap all older files. */
  private static final byte[] KEY = {(byte) 0xff};

  IndexManifest {
    runs = List.copyOf(runs);
  }

  /** Reads the manifest and the descriptors of its runs. Throws CORRUPT. */
  static IndexManifest load(Snapshot snapshot) {
    byte[] stored = snapshot.get(ColumnFamilies.BLOCK_INDEX, KEY);
    if (stored == null) {
      long formerSeq = FormerIndex.end(snapshot);
      return new IndexManifest(List.of(), formerSeq, formerSeq, 0);
    }
    var in = new ByteSource(stored);
    return new IndexManifest(
        in.list(id -> IndexRun.load(snapshot, id.varint())), in.varint(), in.varint(), in.varint());
  }

  void addTo(WriteBatch batch) {
    var out = new ByteSink().varint(runs.size());
    runs.forEach(run -> out.varint(run.id));
    batch.put(
        ColumnFamilies.BLOCK_INDEX,
        KEY,
        out.varint(filedSeq).varint(formerSeq).varint(convertedSeq).toBytes());
  }

  /** Returns the runs of an unfinished conversion, which readers do not use yet. */
  List<IndexRun> converted() {
    int count = 0;
    while (count < runs.size() && runs.get(count).lastSeq <= formerSeq) {
      count++;
    }
    return runs.subList(0, count);
  }

  /** Returns the runs that readers use. */
  List<IndexRun> current() {
    return runs.subList(converted().size(), runs.size());
  }

  IndexManifest withFiled(@Nullable IndexRun run, long seq) {
    return new IndexManifest(with(runs.size(), 0, run), seq, formerSeq, convertedSeq);
  }

  IndexManifest withConverted(@Nullable IndexRun run, long seq) {
    List<IndexRun> more = with(converted().size(), 0, run);
    return seq < formerSeq
        ? new IndexManifest(more, filedSeq, formerSeq, seq)
        : new IndexManifest(more, filedSeq, 0, 0);
  }

  IndexManifest withMerged(List<IndexRun> parts, @Nullable IndexRun run) {
    return new IndexManifest(
        with(runs.indexOf(parts.getFirst()), parts.size(), run), filedSeq, formerSeq, convertedSeq);
  }

  private List<IndexRun> with(int at, int replaced, @Nullable IndexRun run) {
    List<IndexRun> changed = new ArrayList<>(runs);
    changed.subList(at, at + replaced).clear();
    if (run != null) {
      changed.add(at, run);
    }
    return changed;
  }
}
