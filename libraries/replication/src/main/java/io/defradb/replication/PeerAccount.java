package io.defradb.replication;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.defradb.db.account.Account;
import java.util.List;

/**
 * The part of a node's account that concerns one replicator.
 *
 * @param account the changes that its peer lacks, and the node's entries of its collections
 * @param leftOut the collections of which it sends only a part, by design
 */
public record PeerAccount(Account account, List<LeftOut> leftOut) {
  public PeerAccount {
    leftOut = List.copyOf(leftOut);
  }

  /**
   * The documents of a collection that do not match a replicator's filter, or that its peer may not
   * read.
   *
   * @param filter as JSON
   * @param count an estimate for a large collection
   * @param samples some of their DocIDs
   */
  public record LeftOut(
      @JsonProperty("Collection") String collection,
      @JsonProperty("Filter") String filter,
      @JsonProperty("Count") long count,
      @JsonProperty("DocIDs") List<String> samples) {
    public LeftOut {
      samples = List.copyOf(samples);
    }
  }
}
