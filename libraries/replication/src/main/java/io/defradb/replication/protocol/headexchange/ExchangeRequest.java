package io.defradb.replication.protocol.headexchange;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.digest.ChainCodec;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.digest.DocIdRange;
import io.defradb.replication.gate.digest.HeadSet;
import java.util.ArrayList;
import java.util.List;

/**
 * A request in the set reconciliation of one collection between two peers: either range hashes to
 * compare, or commits that the receiver should fetch.
 *
 * <pre>
 * 01 | collection ID text | count varint, (from bytes, to bytes, fingerprint bytes)*
 * 02 | collection ID text | count varint, chains
 * </pre>
 *
 * <p>{@code to} is empty for a range without an end. Chains are described in {@link ChainCodec}.
 */
public sealed interface ExchangeRequest {
  int BYTES_MAX = 1 << 20;

  String collectionId();

  Bytes encode();

  /** Compares ranges; the response is a {@link CompareResponse}. */
  record Compare(String collectionId, List<RangeFingerprint> ranges) implements ExchangeRequest {
    private static final int KIND = 1;

    public Compare {
      ranges = List.copyOf(ranges);
    }

    @Override
    public Bytes encode() {
      var out = new ByteSink().octet(KIND).text(collectionId).varint(ranges.size());
      for (RangeFingerprint next : ranges) {
        ChainCodec.write(out, next.range().from());
        ChainCodec.write(out, next.range().to());
        out.prefixed(next.fingerprint());
      }
      return Bytes.wrap(out.toBytes());
    }

    private static Compare decode(ByteSource in) {
      String collectionId = in.text();
      List<RangeFingerprint> ranges = new ArrayList<>();
      for (int i = in.count(); i > 0; i--) {
        var range = new DocIdRange(ChainCodec.docId(in), ChainCodec.end(in));
        if (range.isEmpty()) {
          throw ChainCodec.fault();
        }
        ranges.add(new RangeFingerprint(range, in.prefixed()));
      }
      if (ranges.isEmpty() || ranges.size() > RangeComparison.RANGES_MAX) {
        throw ChainCodec.fault();
      }
      return new Compare(collectionId, ranges);
    }
  }

  /**
   * Names heads that the requesting node replicates to the peer. The response is the number of
   * documents that the peer has fetched, as a varint.
   */
  record Offer(String collectionId, List<ChainHeads> chains) implements ExchangeRequest {
    private static final int KIND = 2;

    public Offer {
      chains = List.copyOf(chains);
    }

    @Override
    public Bytes encode() {
      var out = new ByteSink().octet(KIND).text(collectionId);
      ChainCodec.write(out, chains);
      return Bytes.wrap(out.toBytes());
    }

    static Bytes response(int documents) {
      return Bytes.wrap(new ByteSink().varint(documents).toBytes());
    }

    /** Decodes a response. Throws PEER_FAULT if it is malformed. */
    public static int documents(Bytes response) {
      try {
        return new ByteSource(response.unsafeArray()).small();
      } catch (DefraException malformed) {
        throw new DefraException(ErrorCode.PEER_FAULT, "malformed response to an offer", malformed);
      }
    }
  }

  /** Decodes a request. Throws PEER_FAULT if it is malformed. */
  static ExchangeRequest decode(Bytes message) {
    try {
      var in = new ByteSource(message.unsafeArray());
      return switch (in.octet()) {
        case Compare.KIND -> Compare.decode(in);
        case Offer.KIND -> new Offer(in.text(), ChainCodec.chains(in));
        default -> throw ChainCodec.fault();
      };
    } catch (DefraException malformed) {
      throw new DefraException(ErrorCode.PEER_FAULT, "malformed request for heads", malformed);
    }
  }

  /**
   * A range of document IDs with a hash of a node's newest commits in that range, sent to a peer to
   * detect differences.
   */
  record RangeFingerprint(DocIdRange range, Bytes fingerprint) {
    static RangeFingerprint of(DocIdRange range, HeadSet heads) {
      return new RangeFingerprint(range, heads.sum(range).fingerprint());
    }
  }
}
