package io.defradb.replication.gate.reader;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.RightsEntry;
import java.util.List;

/**
 * The response to every request of the rights protocol.
 *
 * @param position where the next request for changes continues; empty in other responses
 * @param isMore whether the server has omitted entries, because the page is full
 */
public record RightsPage(List<RightsEntry> entries, Bytes position, boolean isMore) {
  public static final int BYTES_MAX = 8 << 20;

  /** Maximum size of the rights of one document. Larger ones are not sent. */
  public static final int RIGHTS_BYTES_MAX = 2 << 20;

  public static final RightsPage EMPTY = new RightsPage(List.of(), Bytes.EMPTY, false);

  public Bytes encode() {
    var out = new ByteSink().prefixed(position).octet(isMore ? 1 : 0);
    RightsEntry.writeAll(out, entries);
    return Bytes.wrap(out.toBytes());
  }

  /** Throws PEER_FAULT if the message is malformed. */
  public static RightsPage decode(Bytes message) {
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
