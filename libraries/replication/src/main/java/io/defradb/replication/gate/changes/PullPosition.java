package io.defradb.replication.gate.changes;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.log.LogReader;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.LogPosition;
import io.defradb.replication.gate.digest.ChainCodec;
import io.defradb.replication.gate.digest.ChainHeads;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a client. The server first lists the existing documents, and then those that have
 * changed since it began to list.
 *
 * @param selection hash of everything that decides which documents are listed
 * @param log the {@link LogPosition} of the most advanced collection
 * @param collection index of the collection whose existing documents come next; the number of
 *     collections after the last
 * @param next the DocID at which that collection continues
 * @param paced the progress of each collection, if priorities or rate limits made them differ
 * @param instance the server's run, by which another hub finds its {@link Checkpoints}; empty if
 *     the progress differs between the collections
 */
record PullPosition(
    Bytes selection, Bytes log, int collection, DocId next, List<Progress> paced, Bytes instance) {
  private static final int VERSION = 1;
  private static final int VERSION_PACED = 2;

  /**
   * The progress of one collection.
   *
   * @param next the DocID at which its existing documents continue; {@code null} = all were listed
   */
  record Progress(long seq, @Nullable DocId next) {
    static Progress beforeExisting(long seq) {
      return new Progress(seq, ChainHeads.COLLECTION);
    }
  }

  PullPosition(Bytes selection, Bytes log, int collection, DocId next) {
    this(selection, log, collection, next, List.of(), Bytes.EMPTY);
  }

  static PullPosition of(Bytes selection, List<Progress> all, LogReader log, Bytes instance) {
    long seq = all.stream().mapToLong(Progress::seq).max().orElseGet(log::newestSeq);
    int done = (int) all.stream().takeWhile(one -> one.next == null).count();
    DocId first = done < all.size() ? all.get(done).next : null;
    DocId next = first == null ? ChainHeads.COLLECTION : first;
    var common =
        new PullPosition(selection, LogPosition.after(seq, log), done, next, List.of(), instance);
    return common.progress(all.size(), seq).equals(all)
        ? common
        : new PullPosition(selection, common.log, done, next, all, Bytes.EMPTY);
  }

  /** Returns the progress of {@code count} collections. {@code seq} is that of {@link #log}. */
  List<Progress> progress(int count, long seq) {
    if (paced.size() == count) {
      return paced.stream().map(one -> new Progress(Math.min(one.seq, seq), one.next)).toList();
    }
    return IntStream.range(0, count)
        .mapToObj(i ->
            new Progress(
                seq, i < collection ? null : i == collection ? next : ChainHeads.COLLECTION))
        .toList();
  }

  /** Returns the entry that all collections have reached. {@code seq} is that of {@link #log}. */
  long reached(long seq) {
    return paced.stream().mapToLong(Progress::seq).reduce(seq, Math::min);
  }

  Bytes encode() {
    var out = new ByteSink().octet(paced.isEmpty() ? VERSION : VERSION_PACED);
    out.prefixed(selection).prefixed(log).varint(collection);
    ChainCodec.write(out, next);
    if (paced.isEmpty()) {
      out.prefixed(instance);
    }
    for (Progress one : paced) {
      out.varint(one.seq).octet(one.next == null ? 0 : 1);
      if (one.next != null) {
        ChainCodec.write(out, one.next);
      }
    }
    return Bytes.wrap(out.toBytes());
  }

  /** Returns {@code null} for the beginning, and for a position of another version. */
  static @Nullable PullPosition decode(Bytes encoded) {
    var in = new ByteSource(encoded.unsafeArray());
    int version = in.isAtEnd() ? 0 : in.octet();
    if (version != VERSION && version != VERSION_PACED) {
      return null;
    }
    List<Progress> paced = new ArrayList<>();
    var position =
        new PullPosition(
            in.prefixed(),
            in.prefixed(),
            in.small(),
            ChainCodec.docId(in),
            paced,
            version == VERSION && !in.isAtEnd() ? in.prefixed() : Bytes.EMPTY);
    while (version == VERSION_PACED && !in.isAtEnd()) {
      paced.add(
          new Progress(Math.max(0, in.varint()), in.octet() == 0 ? null : ChainCodec.docId(in)));
    }
    return position;
  }
}
