package io.defradb.replication.headexchange;

import io.defradb.multiformats.Bytes;
import io.defradb.replication.digest.DocIdRange;
import io.defradb.replication.digest.HeadSet;

/**
 * A range of document IDs with a hash of a node's newest commits in that range, sent to a peer to
 * detect differences.
 */
record RangeFingerprint(DocIdRange range, Bytes fingerprint) {
  static RangeFingerprint of(DocIdRange range, HeadSet heads) {
    return new RangeFingerprint(range, heads.sum(range).fingerprint());
  }
}
