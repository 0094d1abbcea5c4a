package io.defradb.replication.testing;

import io.defradb.db.Transaction;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.MarkerIndex;
import io.defradb.document.DocId;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sends requests of the keeper protocol about notes, encoded as its specification says. */
public record KeeperCalls(MemoryNetwork network, SimulatedNode from, SimulatedNode keeper) {
  public static final String PROTOCOL = "/defradb-jvm/keeper/1.0.0";

  /** Returns whether the keeper confirms a state of a note. */
  public boolean confirms(DocId docId, List<Cid> heads, boolean isCut) {
    ByteSink request = begin(1).text("").bool(false).varint(1).prefixed(uuid(docId));
    ByteSource in =
        send(request.cids(heads).bool(isCut).prefixed(Bytes.EMPTY).prefixed(Bytes.EMPTY));
    if (in == null) {
      return false;
    }
    in.text();
    in.bool();
    return in.count() == 1 && in.octet() > 0;
  }

  /** Returns whether the keeper reports the height of a commit. */
  public boolean showsHeight(DocId docId, Cid commit) {
    return isPositive(
        send(begin(2).prefixed(uuid(docId)).cids(List.of(commit)).cids(List.of(commit))));
  }

  /** Returns whether the keeper summarizes a note. */
  public boolean showsSummary(DocId docId, Cid commit) {
    return send(
            begin(4).prefixed(uuid(docId)).bool(true).varint(Long.MAX_VALUE).cids(List.of(commit)))
        != null;
  }

  /** Returns whether the keeper lists a note among those that the caller has written. */
  public boolean lists(DocId docId) {
    ByteSource in = send(begin(5).text("{}").prefixed(uuid(docId)).varint(1).prefixed(uuid(docId)));
    return in != null && in.count() > 0;
  }

  /** Returns whether the keeper reports the age of a commit. */
  public boolean showsAge(Cid commit) {
    return isPositive(send(begin(3).cids(List.of(commit))));
  }

  /** Returns whether the keeper has stored the marker that prevents the eviction of a note. */
  public boolean isPinned(DocId docId) {
    try (Transaction transaction = keeper.replica().database().begin(true)) {
      return transaction
              .markers()
              .of(keeper.replica().collectionId("Note"), docId)
              .number(MarkerIndex.PROMISE)
          != DocumentMarkers.NONE;
    }
  }

  private ByteSink begin(int kind) {
    return new ByteSink().octet(kind).text(keeper.replica().collectionId("Note"));
  }

  private static Bytes uuid(DocId docId) {
    return Bytes.hex(docId.text().substring(4).replace("-", ""));
  }

  private static boolean isPositive(@Nullable ByteSource in) {
    return in != null && in.count() == 1 && in.varint() > 0;
  }

  /** Returns the response after its error text; {@code null} if the request is rejected. */
  private @Nullable ByteSource send(ByteSink request) {
    ByteSource in =
        PeerCalls.message(network, from, keeper, PROTOCOL, Bytes.wrap(request.toBytes()))
            .map(response -> new ByteSource(response.toArray()))
            .orElse(null);
    return in != null && in.text().isEmpty() ? in : null;
  }
}
