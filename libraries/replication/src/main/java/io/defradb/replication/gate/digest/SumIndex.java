package io.defradb.replication.gate.digest;

import io.defradb.document.DocId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Caches the hashes of one collection's documents by ID range, so that set reconciliation with a
 * peer can hash any range by reading only a few documents. The hashes are additive. It holds the
 * sums of consecutive ranges, at least 64 documents each. The sum of any range is then computed
 * from these and from the few documents at both ends. Ranges with changed documents are read again
 * when they are needed, or earlier by {@link #refresh}. Takes about four bytes of memory a
 * document, and at most 20 MiB. Not thread-safe.
 */
final class SumIndex {
  private static final int RANGES_MAX = 65_536;
  private static final int CHAINS_MIN = 64;
  private static final int CHAINS_AT_A_TIME = 100_000;

  /** The sums by the start of their ranges. */
  private final NavigableMap<DocId, HeadSum> sums = new TreeMap<>();

  /** The starts of the ranges that must be read again. */
  private final TreeSet<DocId> changed = new TreeSet<>();

  /** The start of the range that was read last. The next changed one follows. */
  private DocId lastRead = ChainHeads.COLLECTION;

  /** The number of chains in a new range. */
  private int chainsPerRange = CHAINS_MIN;

  private long chainsRead;
  private long chainsReadWhenStored;

  /** Creates an index that reads the collection when it is first used. */
  SumIndex() {
    sums.put(ChainHeads.COLLECTION, HeadSum.EMPTY);
    changed.add(ChainHeads.COLLECTION);
  }

  /** Creates an index with the {@link #sums} and {@link #chainsPerRange} of an earlier one. */
  SumIndex(Map<DocId, HeadSum> sums, int chainsPerRange) {
    this.sums.putAll(sums);
    this.chainsPerRange = chainsPerRange;
  }

  /** Returns whether all sums are correct, so that nothing must be read. */
  boolean isComplete() {
    return changed.isEmpty();
  }

  /** Returns the sums by the start of their ranges. The first one begins with the collection. */
  Map<DocId, HeadSum> sums() {
    return Collections.unmodifiableMap(sums);
  }

  int chainsPerRange() {
    return chainsPerRange;
  }

  /** Returns the number of ranges. */
  int size() {
    return sums.size();
  }

  /** Returns the number of chains that were read since {@link #markStored}. */
  long chainsReadSinceStored() {
    return chainsRead - chainsReadWhenStored;
  }

  void markStored() {
    chainsReadWhenStored = chainsRead;
  }

  /** Records that the heads of a document have changed. */
  void markChanged(DocId docId) {
    changed.add(sums.headMap(docId, true).lastKey());
  }

  HeadSum sum(DocIdRange range, HeadScan heads) {
    refresh(heads);
    DocId end = range.to();
    DocId first = sums.ceilingKey(range.from());
    DocId last = end == null ? null : sums.floorKey(end);
    if (first == null || (last != null && first.compareTo(last) >= 0)) {
      return read(range, heads);
    }
    HeadSum sum = read(new DocIdRange(range.from(), first), heads);
    var whole = last == null ? sums.tailMap(first, true) : sums.subMap(first, true, last, false);
    for (HeadSum part : whole.values()) {
      sum = sum.plus(part);
    }
    return last == null ? sum : sum.plus(read(new DocIdRange(last, end), heads));
  }

  private static HeadSum read(DocIdRange range, HeadScan heads) {
    HeadSum[] sum = {HeadSum.EMPTY};
    if (!range.isEmpty()) {
      heads.scanVisible(
          range,
          next -> {
            sum[0] = sum[0].plus(HeadSum.of(next));
            return true;
          });
    }
    return sum[0];
  }

  /**
   * Returns the starts of at most {@code parts} parts of similar size, in order. The first one is
   * that of the range. A range with at least two chains has at least two parts.
   *
   * <p>Returns nothing if the sums of the range were wrong, and corrects them: the log does not
   * contain revoked permissions.
   */
  List<DocId> split(DocIdRange range, int parts, HeadScan heads) {
    refresh(heads);
    DocId end = range.to();
    var inside =
        end == null
            ? sums.tailMap(range.from(), false)
            : sums.subMap(range.from(), false, end, false);
    List<DocId> starts = new ArrayList<>(List.of(range.from()));
    int ranges = inside.size() + 1;
    if (ranges > parts) {
      int step = Math.ceilDiv(ranges, parts);
      int at = 0;
      for (DocId start : inside.keySet()) {
        at++;
        if (at % step == 0) {
          starts.add(start);
        }
      }
    } else {
      long chains = sum(range, heads).chains();
      var cutter = new Cutter(Math.ceilDiv(Math.toIntExact(chains), parts), starts);
      heads.scanVisible(range, cutter);
      if (cutter.at != chains) {
        markChanged(range.from());
        changed.addAll(inside.keySet());
        return List.of();
      }
    }
    return starts;
  }

  /** Adds a start before every {@code step}th chain but the first. */
  private static final class Cutter implements Predicate<ChainHeads> {
    private final long step;
    private final List<DocId> starts;
    private long at;
    private @Nullable DocId previous;

    Cutter(long step, List<DocId> starts) {
      this.step = step;
      this.starts = starts;
    }

    @Override
    public boolean test(ChainHeads next) {
      DocId before = previous;
      if (before != null && at % step == 0) {
        starts.add(DocIdRange.boundary(before, next.docId()));
      }
      previous = next.docId();
      at++;
      return true;
    }
  }

  private void refresh(HeadScan heads) {
    while (!changed.isEmpty()) {
      refresh(heads, CHAINS_AT_A_TIME);
    }
  }

  /**
   * Reads changed ranges again, and returns whether all sums are correct now.
   *
   * @param chainsMax number of chains after which it stops; small ranges are read completely
   */
  boolean refresh(HeadScan heads, int chainsMax) {
    long limit = chainsRead + chainsMax;
    while (!changed.isEmpty() && chainsRead < limit) {
      DocId next = changed.higher(lastRead);
      read(next == null ? changed.first() : next, limit, heads);
      if (sums.size() > RANGES_MAX) {
        joinSmall();
      }
    }
    return changed.isEmpty();
  }

  private void read(DocId start, long limit, HeadScan heads) {
    var parts = new PartSums(start, limit, heads);
    heads.scan(new DocIdRange(start, sums.higherKey(start)), parts);
    sums.putAll(parts.finish());
    changed.remove(start); // after the scan, which can fail
    if (parts.isCut) {
      changed.add(parts.start);
    }
    lastRead = start;
  }

  /** Joins small neighbouring ranges. One that contains a changed range is changed, too. */
  private void joinSmall() {
    chainsPerRange *= 2;
    Map<DocId, HeadSum> before = new TreeMap<>(sums);
    sums.clear();
    before.forEach((start, sum) -> {
      Map.Entry<DocId, HeadSum> last = sums.lastEntry();
      if (last != null && last.getValue().chains() + sum.chains() <= chainsPerRange) {
        sums.put(last.getKey(), last.getValue().plus(sum));
        if (changed.remove(start)) {
          changed.add(last.getKey());
        }
      } else {
        sums.put(start, sum);
      }
    });
  }

  /** Divides a range into parts while it is read. */
  private final class PartSums implements Predicate<ChainHeads> {
    private final NavigableMap<DocId, HeadSum> parts = new TreeMap<>();
    private final long limit;
    private final HeadScan heads;
    private DocId start;
    private DocId previous;
    private HeadSum sum = HeadSum.EMPTY;
    private int readInPart;

    /** Whether the last part was not read because of the limit. */
    private boolean isCut;

    PartSums(DocId start, long limit, HeadScan heads) {
      this.start = start;
      this.previous = start;
      this.limit = limit;
      this.heads = heads;
    }

    @Override
    public boolean test(ChainHeads next) {
      isCut = readInPart >= chainsPerRange && chainsRead >= limit;
      if (isCut || sum.chains() >= chainsPerRange) {
        parts.put(start, sum);
        start = DocIdRange.boundary(previous, next.docId());
        sum = HeadSum.EMPTY;
        readInPart = 0;
      }
      if (isCut) {
        return false;
      }
      if (heads.isVisible(next.docId())) {
        sum = sum.plus(HeadSum.of(next));
      }
      previous = next.docId();
      readInPart++;
      chainsRead++;
      return true;
    }

    /** Returns the parts. The last one may be twice as large, so that small ones stay rare. */
    NavigableMap<DocId, HeadSum> finish() {
      Map.Entry<DocId, HeadSum> last = parts.lastEntry();
      if (!isCut
          && last != null
          && last.getValue().chains() + sum.chains() <= 2L * chainsPerRange) {
        parts.put(last.getKey(), last.getValue().plus(sum));
      } else {
        parts.put(start, sum);
      }
      return parts;
    }
  }
}
