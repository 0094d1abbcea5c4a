package io.defradb.replication.gate.reader;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.log.LogReader;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.LogPosition;
import io.defradb.replication.digest.ChainCodec;
import io.defradb.replication.digest.ChainHeads;

/**
 * The position of a peer in this node's list of document rights. The server first lists the
 * existing documents, and then follows its log from where it began to list.
 *
 * @param offers hash of everything that decides which documents are listed
 * @param log a {@link LogPosition}
 * @param collection index of the collection whose existing documents come next
 * @param next the DocID at which that collection continues
 */
record RightsPosition(Bytes offers, Bytes log, int collection, DocId next) {
  /** Returns the peer's position, or the beginning if it belongs to other offers or another log. */
  static RightsPosition resume(Bytes encoded, Bytes offers, LogReader log) {
    var in = new ByteSource(encoded.unsafeArray());
    if (!in.isAtEnd() && in.prefixed().equals(offers)) {
      var position = new RightsPosition(offers, in.prefixed(), in.small(), ChainCodec.docId(in));
      if (LogPosition.seq(position.log, log) > 0) {
        return position;
      }
    }
    return new RightsPosition(
        offers, LogPosition.after(log.newestSeq(), log), 0, ChainHeads.COLLECTION);
  }

  RightsPosition at(int index, DocId docId) {
    return new RightsPosition(offers, log, index, docId);
  }

  RightsPosition after(long seq, LogReader reader) {
    return new RightsPosition(offers, LogPosition.after(seq, reader), collection, next);
  }

  Bytes encode() {
    var out = new ByteSink().prefixed(offers).prefixed(log).varint(collection);
    ChainCodec.write(out, next);
    return Bytes.wrap(out.toBytes());
  }
}
