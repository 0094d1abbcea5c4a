package io.defradb.replication.gate.changes;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.digest.ChainCodec;
import io.defradb.replication.gate.digest.ChainHeads;
import java.util.List;
import java.util.stream.Stream;

/**
 * The response to a {@link PullRequest.Heads}.
 *
 * @param offered the heads of the documents that the server has and lists to the client
 * @param evicted the documents that the server has evicted
 */
public record HeadsResult(List<ChainHeads> offered, List<DocId> evicted) {
  public static final HeadsResult EMPTY = new HeadsResult(List.of(), List.of());

  /** Appends the response for further documents. */
  public HeadsResult and(HeadsResult more) {
    return new HeadsResult(
        Stream.concat(offered.stream(), more.offered.stream()).toList(),
        Stream.concat(evicted.stream(), more.evicted.stream()).toList());
  }

  Bytes encode() {
    var out = new ByteSink();
    ChainCodec.write(out, offered);
    if (!evicted.isEmpty()) {
      out.varint(evicted.size());
      evicted.forEach(docId -> ChainCodec.write(out, docId));
    }
    return Bytes.wrap(out.toBytes());
  }

  /** Decodes a response. Throws a {@code DefraException} if it is malformed. */
  public static HeadsResult read(ByteSource in) {
    return new HeadsResult(
        ChainCodec.chains(in), in.isAtEnd() ? List.of() : in.list(ChainCodec::docId));
  }
}
