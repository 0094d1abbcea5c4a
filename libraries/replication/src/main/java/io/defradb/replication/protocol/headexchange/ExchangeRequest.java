package io.defradb.replication.protocol.headexchange;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.CheckOptions;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.gate.check.CheckedSet;
import io.defradb.replication.gate.check.Inquiry;
import io.defradb.replication.gate.digest.ChainCodec;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.digest.DocIdRange;
import io.defradb.replication.gate.digest.HeadSet;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request in the set reconciliation of one collection between two peers. {@code
 * docs/formats/head-exchange.md} describes the messages.
 */
public sealed interface ExchangeRequest {
  int BYTES_MAX = 1 << 20;

  String collectionId();

  Bytes encode();

  /** Returns whether only a peer with {@link ExchangeProtocol#CHECK_ID} knows the request. */
  default boolean isOfCheck() {
    return false;
  }

  /**
   * Compares ranges; the response is a {@link CompareResponse}.
   *
   * @param set the peer's documents for a check; {@code null} = all that it would let this node
   *     fetch
   */
  record Compare(String collectionId, List<RangeFingerprint> ranges, @Nullable CheckedSet set)
      implements ExchangeRequest {
    private static final int KIND = 1;
    private static final int KIND_OF_SET = 3;

    public Compare {
      ranges = List.copyOf(ranges);
    }

    Compare(String collectionId, List<RangeFingerprint> ranges) {
      this(collectionId, ranges, null);
    }

    @Override
    public boolean isOfCheck() {
      return set != null;
    }

    @Override
    public Bytes encode() {
      var out =
          new ByteSink()
              .octet(set == null ? KIND : KIND_OF_SET)
              .text(collectionId)
              .varint(ranges.size());
      for (RangeFingerprint next : ranges) {
        ChainCodec.write(out, next.range().from());
        ChainCodec.write(out, next.range().to());
        out.prefixed(next.fingerprint());
      }
      if (set != null) {
        Cid since = set.since();
        out.text(set.filter())
            .text(set.ownFilter())
            .cids(since == null ? List.of() : List.of(since));
      }
      return Bytes.wrap(out.toBytes());
    }

    private static Compare decode(ByteSource in, boolean hasSet) {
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
      return new Compare(
          collectionId,
          ranges,
          hasSet
              ? new CheckedSet(filter(in), filter(in), in.cids().stream().findFirst().orElse(null))
              : null);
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

  /** Asks what the peer holds of some documents. */
  record Inquire(String collectionId, Inquiry inquiry) implements ExchangeRequest {
    private static final int KIND = 4;

    @Override
    public boolean isOfCheck() {
      return true;
    }

    @Override
    public Bytes encode() {
      Bytes position = inquiry.position();
      var out = new ByteSink().octet(KIND).text(collectionId).text(inquiry.filter());
      out.bool(position != null);
      if (position != null) {
        out.prefixed(position);
      }
      ChainCodec.write(out, inquiry.documents());
      return Bytes.wrap(out.toBytes());
    }

    private static Inquire decode(ByteSource in) {
      var request =
          new Inquire(
              in.text(),
              new Inquiry(filter(in), in.bool() ? in.prefixed() : null, ChainCodec.chains(in)));
      if (request.inquiry.documents().size() > Inquiry.DOCUMENTS_MAX) {
        throw ChainCodec.fault();
      }
      return request;
    }
  }

  /**
   * Has a member of the fleet check a collection against a hub. The receiver is that member, or
   * that hub, which forwards the request.
   */
  record Delegate(String collectionId, PeerId member, PeerId hub, CheckOptions options)
      implements ExchangeRequest {
    private static final int KIND = 5;

    /** More findings do not fit a response. */
    private static final int LISTED_MAX = 20_000;

    @Override
    public boolean isOfCheck() {
      return true;
    }

    @Override
    public Bytes encode() {
      var out = new ByteSink().octet(KIND).text(collectionId);
      out.text(member.toString()).text(hub.toString());
      return Bytes.wrap(out.octet(options.mode().ordinal()).varint(options.listedMax()).toBytes());
    }

    private static Delegate decode(ByteSource in) {
      return new Delegate(
          in.text(),
          PeerId.parse(in.text()),
          PeerId.parse(in.text()),
          new CheckOptions(in.oneOf(CheckOptions.Mode.values()), Math.min(in.small(), LISTED_MAX)));
    }
  }

  private static String filter(ByteSource in) {
    String filter = in.text();
    if (filter.length() > PullRequest.FILTER_BYTES_MAX) {
      throw ChainCodec.fault();
    }
    return filter;
  }

  /** Decodes a request. Throws PEER_FAULT if it is malformed. */
  static ExchangeRequest decode(Bytes message) {
    try {
      var in = new ByteSource(message.unsafeArray());
      return switch (in.octet()) {
        case Compare.KIND -> Compare.decode(in, false);
        case Compare.KIND_OF_SET -> Compare.decode(in, true);
        case Inquire.KIND -> Inquire.decode(in);
        case Delegate.KIND -> Delegate.decode(in);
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
