package io.defradb.connect.source.transform;

import io.defradb.dag.CommitClaim;
import io.defradb.multiformats.Bytes;
import java.util.List;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/**
 * Parses a Kafka record written with {@code output.format=commit} into the CID, blocks and
 * signatures that it claims for a commit, so that they can be verified.
 */
final class CommitClaims {
  private CommitClaims() {}

  /** Parses a commit. Throws DataException if it has another format. */
  static CommitClaim of(RecordValueAccessor commit) {
    Object signer = commit.get("signer");
    return new CommitClaim(
        commit.text("cid"),
        commit.text("docID"),
        commit.texts("heads"),
        height(commit),
        signer == null ? null : String.valueOf(signer),
        block(commit),
        bytes(commit, "signature"),
        fields(commit),
        successors(commit));
  }

  private static List<CommitClaim.Field> fields(RecordValueAccessor commit) {
    return commit.parts("fields").stream()
        .map(field ->
            new CommitClaim.Field(
                field.text("name"), field.text("cid"), block(field), bytes(field, "signature")))
        .toList();
  }

  private static List<CommitClaim.Successor> successors(RecordValueAccessor commit) {
    return commit.get("successors") == null
        ? List.of()
        : commit.parts("successors").stream()
            .map(next -> new CommitClaim.Successor(block(next), bytes(next, "signature")))
            .toList();
  }

  private static long height(RecordValueAccessor commit) {
    if (commit.get("height") instanceof Number height) {
      return height.longValue();
    }
    throw new DataException("the field height is not a number");
  }

  private static Bytes block(RecordValueAccessor of) {
    Bytes block = bytes(of, "block");
    if (block == null) {
      throw new DataException("it has no block");
    }
    return block;
  }

  private static @Nullable Bytes bytes(RecordValueAccessor of, String name) {
    byte[] bytes = of.bytes(name);
    return bytes == null ? null : Bytes.wrap(bytes);
  }
}
