package io.defradb.replication.protocol.headexchange;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.digest.ChainCodec;
import io.defradb.replication.gate.digest.ChainHeads;
import java.util.List;

/**
 * A peer's response in set reconciliation, which says for each requested range of document IDs
 * whether it is equal, or else lists or subdivides it. It responds to {@link
 * ExchangeRequest.Compare}, with one result for each of the first ranges.
 *
 * <pre>
 * count varint, (00: equal
 *               | 01 | chains | count varint, fingerprint bytes*: those not named to the peer
 *               | 02 | count varint, (from bytes, fingerprint bytes)*: the parts)*
 * </pre>
 *
 * <p>A node without the collection sends the count 0. Chains are described in {@link ChainCodec}.
 */
record CompareResponse(List<RangeResult> results) {
  static final int BYTES_MAX = 2 << 20;

  private static final int EQUAL = 0;
  private static final int LISTED = 1;
  private static final int SPLIT = 2;

  CompareResponse {
    results = List.copyOf(results);
  }

  Bytes encode() {
    var out = new ByteSink().varint(results.size());
    for (RangeResult result : results) {
      switch (result) {
        case RangeResult.Equal _ -> out.octet(EQUAL);
        case RangeResult.Listed(var chains, var hidden) -> {
          ChainCodec.write(out.octet(LISTED), chains);
          out.varint(hidden.size());
          hidden.forEach(out::prefixed);
        }
        case RangeResult.Split(var parts) -> {
          out.octet(SPLIT).varint(parts.size());
          for (RangeResult.Part part : parts) {
            ChainCodec.write(out, part.from());
            out.prefixed(part.fingerprint());
          }
        }
      }
    }
    return Bytes.wrap(out.toBytes());
  }

  /** Decodes a response. Throws PEER_FAULT if it is malformed. */
  static CompareResponse decode(Bytes message) {
    try {
      return new CompareResponse(
          new ByteSource(message.unsafeArray()).list(CompareResponse::result));
    } catch (DefraException malformed) {
      throw new DefraException(ErrorCode.PEER_FAULT, "malformed response with heads", malformed);
    }
  }

  private static RangeResult result(ByteSource in) {
    return switch (in.octet()) {
      case EQUAL -> new RangeResult.Equal();
      case LISTED -> new RangeResult.Listed(ChainCodec.chains(in), in.list(ByteSource::prefixed));
      case SPLIT -> new RangeResult.Split(parts(in));
      default -> throw ChainCodec.fault();
    };
  }

  private static List<RangeResult.Part> parts(ByteSource in) {
    List<RangeResult.Part> parts =
        in.list(part -> new RangeResult.Part(ChainCodec.docId(part), part.prefixed()));
    if (parts.size() > RangeResponder.PARTS_MAX) {
      throw ChainCodec.fault();
    }
    return parts;
  }

  /**
   * A peer's result for one range of document IDs in set reconciliation: equal, a list of its
   * documents' newest commits, or subranges to compare next.
   */
  sealed interface RangeResult {
    /** Both nodes have the same heads in the range. */
    record Equal() implements RangeResult {}

    /**
     * The range differs. These are all heads that the responding node has in it.
     *
     * @param hidden fingerprints of chains that the node does not name to this peer, so that the
     *     peer recognizes those that it has
     */
    record Listed(List<ChainHeads> chains, List<Bytes> hidden) implements RangeResult {
      public Listed {
        chains = List.copyOf(chains);
        hidden = List.copyOf(hidden);
      }
    }

    /** The range differs and is divided into these parts, in order. */
    record Split(List<Part> parts) implements RangeResult {
      public Split {
        parts = List.copyOf(parts);
      }
    }

    /** A part of a range. It ends where the next one begins, the last one with the range. */
    record Part(DocId from, Bytes fingerprint) {}
  }
}
