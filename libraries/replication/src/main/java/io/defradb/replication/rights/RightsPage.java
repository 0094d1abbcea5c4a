package io.defradb.replication.rights;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import java.util.List;

/**
 * The response to every request of the rights protocol.
 *
 * @param position where the next request for changes continues; empty in other responses
 * @param isMore whether the server has omitted entries, because the page is full
 */
record RightsPage(List<RightsEntry> entries, Bytes position, boolean isMore) {
  static final int BYTES_MAX = 8 << 20;
  static final RightsPage EMPTY = new RightsPage(List.of(), Bytes.EMPTY, false);

  Bytes encode() {
    var out = new ByteSink().prefixed(position).octet(isMore ? 1 : 0);
    RightsEntry.writeAll(out, entries);
    return Bytes.wrap(out.toBytes());
  }

  /** Throws PEER_FAULT if the message is malformed. */
  static RightsPage decode(Bytes message) {
    try {
      var in = new ByteSource(message.unsafeArray());
      Bytes position = in.prefixed();
      boolean isMore = in.octet() == 1;
      return new RightsPage(RightsEntry.readAll(in), position, isMore);
    } catch (DefraException malformed) {
      throw new DefraException(ErrorCode.PEER_FAULT, "the peer's list of rights is malformed");
    }
  }
}
