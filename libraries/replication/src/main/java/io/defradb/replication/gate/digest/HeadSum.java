package io.defradb.replication.gate.digest;

import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.multiformats.Sha256;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * An additive hash of the heads (newest commits) of a set of documents, by which two nodes check
 * whether they have the same commits. It holds the number of commit chains in the set and the sum
 * of their SHA-256 hashes. The sum does not depend on the order, and the sum of a set is that of
 * its parts. Sets with equal sums are equal, except if an attacker searched for a collision: with
 * millions of chosen documents, a generalized birthday attack needs far less work than one on
 * SHA-256. It would hide documents from a comparison and change none. An exclusive or instead of a
 * sum would allow the same with linear algebra.
 *
 * @param total not reduced, so it is longer than a hash for large sets
 */
public record HeadSum(long chains, BigInteger total) {
  private static final int UUID_BYTES = 16;
  private static final int FINGERPRINT_BYTES = 16;

  static final HeadSum EMPTY = new HeadSum(0, BigInteger.ZERO);

  /** Returns the sum of a set with one chain. */
  public static HeadSum of(ChainHeads chain) {
    var hashed = ByteBuffer.allocate(UUID_BYTES + Cid.DIGEST_BYTES * chain.heads().size());
    hashed.put(DocIdRange.uuid(chain.docId()));
    chain.heads().forEach(head -> hashed.put(head.digest().unsafeArray()));
    return new HeadSum(1, new BigInteger(1, Sha256.hash(hashed.array())));
  }

  HeadSum plus(HeadSum other) {
    return new HeadSum(chains + other.chains, total.add(other.total));
  }

  /** Returns a short hash of the sum, to compare ranges of one collection with a peer. */
  public Bytes fingerprint() {
    return digest("").slice(0, FINGERPRINT_BYTES);
  }

  /** Returns a hash of the sum that differs between collections. */
  public Bytes digest(String collectionId) {
    String text = collectionId + " " + chains + " " + total.toString(16);
    return Bytes.wrap(Sha256.hash(text.getBytes(StandardCharsets.US_ASCII)));
  }
}
