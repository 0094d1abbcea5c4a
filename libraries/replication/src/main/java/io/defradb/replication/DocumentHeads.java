package io.defradb.replication;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import java.util.List;

/**
 * Names a document to fetch from a peer, with the CIDs of its heads (newest commits) on that peer.
 *
 * @param docId empty for the collection's own commit chain
 * @param heads CIDs of the newest commits on the peer
 * @param below CIDs of known older commits of the same chain, which allow fetching a long history
 *     at once; may be empty
 */
public record DocumentHeads(
    @JsonProperty("DocID") String docId,
    @JsonProperty("Heads") List<String> heads,
    @JsonProperty("Below") List<String> below) {
  public DocumentHeads {
    heads = List.copyOf(heads);
    below = List.copyOf(below);
  }

  /** Names a document without older commits. */
  public static DocumentHeads of(DocId docId, List<Cid> heads) {
    return new DocumentHeads(docId.text(), heads.stream().map(Cid::toString).toList(), List.of());
  }
}
