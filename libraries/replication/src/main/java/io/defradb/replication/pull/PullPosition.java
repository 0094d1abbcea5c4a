package io.defradb.replication.pull;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.headexchange.ChainCodec;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a client. The server first lists the existing documents, and then those that have
 * changed since it began to list.
 *
 * @param selection hash of everything that decides which documents are listed
 * @param log a {@link io.defradb.replication.LogPosition}
 * @param collection index of the collection whose existing documents come next; the number of
 *     collections after the last
 * @param next the DocID at which that collection continues
 */
record PullPosition(Bytes selection, Bytes log, int collection, DocId next) {
  private static final int VERSION = 1;

  Bytes encode() {
    var out = new ByteSink().octet(VERSION).prefixed(selection).prefixed(log).varint(collection);
    ChainCodec.write(out, next);
    return Bytes.wrap(out.toBytes());
  }

  /** Returns {@code null} for the beginning, and for a position of another version. */
  static @Nullable PullPosition decode(Bytes encoded) {
    var in = new ByteSource(encoded.unsafeArray());
    return in.isAtEnd() || in.octet() != VERSION
        ? null
        : new PullPosition(in.prefixed(), in.prefixed(), in.small(), ChainCodec.docId(in));
  }
}
