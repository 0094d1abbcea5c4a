package io.defradb.replication.protocol.headexchange;

import io.defradb.document.DocId;
import io.defradb.replication.gate.digest.DocIdRange;
import io.defradb.replication.gate.digest.HeadSet;
import io.defradb.replication.gate.digest.HeadSum;
import io.defradb.replication.protocol.headexchange.CompareResponse.RangeResult;
import io.defradb.replication.protocol.headexchange.ExchangeRequest.RangeFingerprint;
import java.util.ArrayList;
import java.util.List;

/**
 * The responding side of range-based set reconciliation, which checks a peer's hashes of document
 * ID ranges and lists or subdivides the ranges that differ. Keeps no state between requests.
 */
final class RangeResponder {
  /** Number of chains up to which a differing range is listed instead of divided. */
  static final int LISTED_MAX = 32;

  static final int PARTS_MAX = 16;

  /** Number of heads after which no further range is listed in the same response. */
  private static final int HEADS_MAX = 4096;

  private RangeResponder() {}

  /**
   * Returns the results for the first ranges, at least for one. The peer sends the others again.
   */
  static List<RangeResult> respond(List<RangeFingerprint> requested, HeadSet own) {
    List<RangeResult> results = new ArrayList<>(requested.size());
    int heads = 0;
    for (RangeFingerprint next : requested) {
      if (heads >= HEADS_MAX) {
        break;
      }
      RangeResult result = respond(next, own);
      results.add(result);
      if (result instanceof RangeResult.Listed listed) {
        heads += listed.chains().stream().mapToInt(chain -> chain.heads().size()).sum();
      }
    }
    return results;
  }

  private static RangeResult respond(RangeFingerprint requested, HeadSet own) {
    DocIdRange range = requested.range();
    HeadSum sum = own.sum(range);
    if (sum.fingerprint().equals(requested.fingerprint())) {
      return new RangeResult.Equal();
    }
    if (sum.chains() <= LISTED_MAX) {
      return new RangeResult.Listed(own.list(range, LISTED_MAX), own.hidden(range));
    }
    int parts = (int) Math.min(PARTS_MAX, 2 * sum.chains() / LISTED_MAX); // at least two
    List<DocId> starts = own.split(range, parts);
    if (starts.isEmpty()) {
      return respond(requested, own); // the sum was wrong and is corrected
    }
    return new RangeResult.Split(
        range.divide(starts).stream()
            .map(part -> new RangeResult.Part(part.from(), own.sum(part).fingerprint()))
            .toList());
  }
}
