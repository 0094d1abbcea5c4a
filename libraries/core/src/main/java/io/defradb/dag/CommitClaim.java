package io.defradb.dag;

import io.defradb.multiformats.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An unverified description of a document commit (CID, parents, height and signer), together with
 * the raw Merkle DAG blocks against which it can be verified.
 *
 * @param height height in the Merkle clock, unsigned
 * @param signer DID of the claimed signer; null if none is named
 * @param block the composite block
 * @param signature the signature block of the composite block
 * @param fields all field blocks that the composite block links
 * @param successors for an unsigned commit, the following commits up to one whose signature covers
 *     it
 */
public record CommitClaim(
    String cid,
    String docId,
    List<String> heads,
    long height,
    @Nullable String signer,
    Bytes block,
    @Nullable Bytes signature,
    List<Field> fields,
    List<Successor> successors) {
  public CommitClaim {
    heads = List.copyOf(heads);
    fields = List.copyOf(fields);
    successors = List.copyOf(successors);
  }

  /** The composite block of a later commit, and its signature block. */
  public record Successor(Bytes block, @Nullable Bytes signature) {}

  /** A field block of the commit. */
  public record Field(String name, String cid, Bytes block, @Nullable Bytes signature) {}
}
