package io.defradb.replication.gate.check;

import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.digest.ChainHeads;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Asks a peer what it holds of some documents.
 *
 * @param filter the documents that the asking node is to receive, as JSON; empty = none
 * @param position the node's position in the peer's changes, which is empty while existing
 *     documents are listed; {@code null} if the node does not pull the collection
 * @param documents each with the heads that the node has, or with none
 */
public record Inquiry(String filter, @Nullable Bytes position, List<ChainHeads> documents) {
  /** Maximum number of documents. */
  public static final int DOCUMENTS_MAX = 512;

  public Inquiry {
    documents = List.copyOf(documents);
  }

  /**
   * The response to an inquiry.
   *
   * @param isSent whether the peer sends any documents of the collection to the asking node
   * @param isSoleKeeper whether the asking node is the peer's only keeper of the collection
   * @param unmarkedSeconds how long ago the peer has last removed documents without a marker; 0 =
   *     never
   * @param states one for each document
   */
  public record Response(
      boolean isSent, boolean isSoleKeeper, long unmarkedSeconds, List<State> states) {
    public Response {
      states = List.copyOf(states);
    }
  }

  /**
   * The state of one document on a peer. A document outside the asking node's view looks absent.
   *
   * @param holding whether the peer has the heads that the node has named
   * @param heads the newest commits that the node may see
   * @param isSelected whether the document is among those that the node is to receive
   * @param isUnderway whether replication is about to bring the heads to the node
   * @param isInKafka whether the peer has evicted the document after Kafka had it
   * @param ageSeconds how long ago the document was changed, evicted or erased
   */
  public record State(
      Copy.Holding holding,
      Copy.Presence presence,
      List<Cid> heads,
      boolean isSelected,
      boolean isUnderway,
      boolean isInKafka,
      long ageSeconds) {

    /** The peer has the named heads, and shows no others. */
    public static final State EQUAL = hidden(Copy.Holding.ALL, Copy.Presence.STORED);

    /**
     * The peer has the named heads, which match the node's filter. Its own copy does not, and it
     * cannot show the commits that have moved the document out.
     */
    public static final State MOVED_OUT =
        new State(Copy.Holding.ALL, Copy.Presence.STORED, List.of(), false, false, false, 1);

    public State {
      heads = List.copyOf(heads);
    }

    static State hidden(Copy.Holding holding, Copy.Presence presence) {
      return new State(holding, presence, List.of(), false, false, false, 0);
    }
  }
}
