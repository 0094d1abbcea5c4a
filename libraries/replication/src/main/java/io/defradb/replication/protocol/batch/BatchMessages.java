package io.defradb.replication.protocol.batch;

import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.db.CommitAccess;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.problem.ProblemCodec;
import io.defradb.replication.protocol.compact.BlockPacker;
import io.defradb.replication.protocol.compact.BlockUnpacker;
import io.defradb.replication.protocol.compact.BlockUnpacker.BlockGroup;
import io.defradb.replication.protocol.compact.Packet;
import io.defradb.replication.protocol.push.BundleIntake.CommitBundle;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.protocol.push.Receipt;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/** Encodes and decodes batches and their responses, see {@code docs/formats/batches.md}. */
final class BatchMessages {
  /** Maximum size of a message, and of the blocks in it. */
  static final int BYTES_MAX = 2 << 20;

  static final int COMMITS_MAX = 256;

  /** Maximum number of unanswered batches on a stream. */
  static final int OPEN_MAX = 64;

  private static final int PROBLEMS_MAX = 16;
  private static final int PROBLEM_BYTES_MAX = BYTES_MAX / 2;

  /** The kind of a message from the receiver. The ordinals are sent. */
  enum Response {
    /** The receipts of the oldest unanswered batch. */
    RECEIPTS,
    /** The oldest unanswered batch was not processed, because too many are waiting. */
    BUSY,
    /** The batches wait for those of other peers. */
    WAITING
  }

  private BatchMessages() {}

  static Packet pack(List<PushLog> logs) {
    var packer = new BlockPacker();
    for (PushLog log : logs) {
      packer.text(log.collectionId());
      packer.group(log.cid(), log.blocks());
    }
    return packer.finish();
  }

  /** Rebuilds the commits. Throws PEER_FAULT. */
  static List<CommitBundle> unpack(Packet packet) {
    return BlockUnpacker.unpack(
        packet,
        BYTES_MAX,
        in -> {
          List<CommitBundle> bundles = new ArrayList<>();
          while (!in.isAtEnd() && bundles.size() < COMMITS_MAX) {
            bundles.add(bundle(in.text(), in.group()));
          }
          return bundles;
        });
  }

  private static CommitBundle bundle(String collectionId, BlockGroup group) {
    if (group.roots().size() != 1) {
      throw new DefraException(ErrorCode.PEER_FAULT, "a block is not below its commit");
    }
    Cid head = group.roots().getFirst();
    Block commit = group.decoded().get(head);
    if (commit == null) {
      commit = BlockCodec.read(Objects.requireNonNull(group.blocks().get(head)).unsafeArray());
    }
    DocId docId = CommitAccess.docId(commit.delta());
    return new CommitBundle(collectionId, docId, head, group.blocks(), group.decoded());
  }

  static Bytes encode(Response kind) {
    return Bytes.wrap(new byte[] {(byte) kind.ordinal()});
  }

  /** Lists the commits that were not simply stored. Problems that do not fit are declined. */
  static Bytes encode(List<Receipt> receipts) {
    var out = new ByteSink().octet(Response.RECEIPTS.ordinal()).varint(receipts.size());
    int problemBytes = 0;
    for (int i = 0; i < receipts.size(); i++) {
      Receipt receipt = receipts.get(i);
      if (!receipt.equals(Receipt.STORED)) {
        Bytes problems =
            ProblemCodec.encode(receipt.problems().stream().limit(PROBLEMS_MAX).toList());
        problemBytes += problems.length();
        boolean fits = problemBytes <= PROBLEM_BYTES_MAX;
        out.varint(i).octet((fits ? receipt.status() : Receipt.Status.DECLINED).ordinal());
        out.prefixed(fits ? problems : ProblemCodec.encode(List.of()));
      }
    }
    return Bytes.wrap(out.toBytes());
  }

  /** Reads the receipts of a batch with {@code count} commits. Throws if they are malformed. */
  static List<Receipt> receipts(ByteSource in, int count) {
    if (in.small() != count) {
      throw ByteSource.corrupt(null);
    }
    List<Receipt> receipts = new ArrayList<>(Collections.nCopies(count, Receipt.STORED));
    while (!in.isAtEnd()) {
      int index = in.small();
      Receipt.Status status = in.oneOf(Receipt.Status.values());
      receipts.set(
          index,
          new Receipt(
              status, ProblemCodec.decode(in.prefixed()).stream().limit(PROBLEMS_MAX).toList()));
    }
    return receipts;
  }
}
