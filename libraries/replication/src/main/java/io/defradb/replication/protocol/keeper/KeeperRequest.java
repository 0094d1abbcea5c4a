package io.defradb.replication.protocol.keeper;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.retention.keeper.Ancestry;
import io.defradb.db.retention.keeper.Claim;
import io.defradb.db.retention.keeper.Confirmation;
import io.defradb.db.retention.keeper.ConfirmationRequest;
import io.defradb.db.retention.summary.SummaryRequest;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.digest.ChainCodec;
import java.util.BitSet;
import java.util.List;

/** A request of the keeper protocol. {@code docs/formats/retention.md} describes its encoding. */
public sealed interface KeeperRequest {
  String PROTOCOL = "/defradb-jvm/keeper/1.0.0";
  int BYTES_MAX = 1 << 20;

  /** The greatest number of blocks in a request. */
  int BLOCKS_MAX = 16_384;

  ByteSink encode();

  /**
   * Asks for a confirmation.
   *
   * @param position the end of the keeper's log at its last confirmation; may be empty
   * @param offered the claims that a replicator has delivered, so that the keeper may fetch them
   *     again
   */
  record Confirm(ConfirmationRequest request, Bytes position, BitSet offered)
      implements KeeperRequest {
    private static final int KIND = 1;

    @Override
    public ByteSink encode() {
      var out =
          new ByteSink()
              .octet(KIND)
              .text(request.collectionId())
              .text(request.connector())
              .bool(request.isPreview())
              .varint(request.claims().size());
      for (Claim claim : request.claims()) {
        ChainCodec.write(out, claim.docId());
        out.cids(claim.heads()).bool(claim.isCut());
      }
      return out.prefixed(position).prefixed(Bytes.wrap(offered.toByteArray()));
    }

    private static Confirm read(ByteSource in) {
      var request =
          new ConfirmationRequest(
              in.text(),
              in.text(),
              in.bool(),
              in.list(each -> new Claim(ChainCodec.docId(each), each.cids(), each.bool())));
      if (request.claims().size() > ConfirmationRequest.CLAIMS_MAX) {
        throw ChainCodec.fault();
      }
      return new Confirm(request, in.prefixed(), BitSet.valueOf(in.prefixed().toArray()));
    }
  }

  /**
   * The response to a {@link Confirm}.
   *
   * @param isRestored whether a restore, a truncation or a drop has voided the requested position
   * @param position an end of the keeper's log that is on its disk; empty if it has confirmed
   *     nothing
   */
  record ConfirmResponse(Confirmation confirmation, boolean isRestored, Bytes position) {
    void write(ByteSink out) {
      out.text(confirmation.blockingReason())
          .bool(confirmation.isForgetting())
          .varint(confirmation.verdicts().size());
      confirmation
          .verdicts()
          .forEach(verdict -> out.octet(verdict.progress().ordinal()).bool(verdict.isWhole()));
      out.bool(isRestored).prefixed(position);
    }

    public static ConfirmResponse read(ByteSource in, int claims) {
      var confirmation =
          new Confirmation(
              in.text(),
              in.bool(),
              in.list(each ->
                  new Confirmation.Verdict(
                      each.oneOf(Confirmation.Progress.values()), each.bool())));
      if (!confirmation.verdicts().isEmpty() && confirmation.verdicts().size() != claims) {
        throw ChainCodec.fault();
      }
      return new ConfirmResponse(confirmation, in.bool(), in.prefixed());
    }
  }

  /** Asks for the heights of the blocks that are below some heads; see {@link Ancestry}. */
  record Below(String collectionId, DocId docId, List<Cid> heads, List<Cid> blocks)
      implements KeeperRequest {
    private static final int KIND = 2;

    @Override
    public ByteSink encode() {
      var out = new ByteSink().octet(KIND).text(collectionId);
      ChainCodec.write(out, docId);
      return out.cids(heads).cids(blocks);
    }
  }

  /** Asks for the seconds since the peer has applied each commit; 0 for an unknown commit. */
  record Ages(String collectionId, List<Cid> commits) implements KeeperRequest {
    private static final int KIND = 3;

    @Override
    public ByteSink encode() {
      return new ByteSink().octet(KIND).text(collectionId).cids(commits);
    }
  }

  /** Asks for the summary of a document. */
  record Summary(String collectionId, SummaryRequest request) implements KeeperRequest {
    private static final int KIND = 4;

    @Override
    public ByteSink encode() {
      var out = new ByteSink().octet(KIND).text(collectionId);
      ChainCodec.write(out, request.docId());
      return out.bool(request.isCut()).varint(request.height()).cids(request.blocks());
    }
  }

  /**
   * Asks for the documents that the caller has written, see {@link
   * io.defradb.replication.gate.reader.WrittenDocuments}.
   *
   * @param filter conditions as JSON
   * @param from the first DocID to examine
   * @param docIds the only documents to examine; empty = all
   */
  record Listing(String collectionId, String filter, DocId from, List<DocId> docIds)
      implements KeeperRequest {
    private static final int KIND = 5;

    @Override
    public ByteSink encode() {
      var out = new ByteSink().octet(KIND).text(collectionId).text(filter);
      ChainCodec.write(out, from);
      out.varint(docIds.size());
      docIds.forEach(docId -> ChainCodec.write(out, docId));
      return out;
    }
  }

  /** Tells a peer that the caller has truncated or dropped a collection, which it does not name. */
  record Notice() implements KeeperRequest {
    private static final int KIND = 6;

    @Override
    public ByteSink encode() {
      return new ByteSink().octet(KIND);
    }
  }

  /** Decodes a request. Throws a {@code DefraException} if it is malformed. */
  static KeeperRequest decode(Bytes message) {
    var in = new ByteSource(message.unsafeArray());
    return switch (in.octet()) {
      case Confirm.KIND -> Confirm.read(in);
      case Below.KIND -> new Below(in.text(), ChainCodec.docId(in), in.cids(), in.cids());
      case Ages.KIND -> new Ages(in.text(), in.cids());
      case Summary.KIND ->
          new Summary(
              in.text(),
              new SummaryRequest(ChainCodec.docId(in), in.bool(), in.varint(), in.cids()));
      case Listing.KIND ->
          new Listing(in.text(), in.text(), ChainCodec.docId(in), in.list(ChainCodec::docId));
      case Notice.KIND -> new Notice();
      default -> throw ChainCodec.fault();
    };
  }
}
