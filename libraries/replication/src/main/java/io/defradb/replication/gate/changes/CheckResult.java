package io.defradb.replication.gate.changes;

import io.defradb.db.Transaction;
import io.defradb.db.erasure.ErasureRecords;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.log.LogReader;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.LogPosition;
import io.defradb.replication.gate.PeerView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * The response to a {@link PullRequest.Check}.
 *
 * @param instance differs after each start of the server, which may have lost commits then
 * @param hasPosition whether the server's log still contains the requested position
 * @param position the end of the server's log
 * @param present the indexes of the commits that the server has
 * @param copies the other hubs that have the requested collections up to the requested position
 * @param mayHaveErased whether the server lacks some of the commits and has orders to erase
 */
public record CheckResult(
    Bytes instance,
    boolean hasPosition,
    Bytes position,
    BitSet present,
    List<Copy> copies,
    boolean mayHaveErased) {
  /** Names a hub by its peer ID. It has the commits as long as its log contains the position. */
  public record Copy(String hub, Bytes position) {}

  static CheckResult of(PullRequest.Check request, Bytes instance, PeerView view) {
    Transaction transaction = view.transaction();
    var present = new BitSet();
    for (int i = 0; i < request.commits().size(); i++) {
      present.set(
          i,
          transaction
              .commits()
              .entry(request.commits().get(i))
              .filter(view::mayCheckDelivery)
              .isPresent());
    }
    LogReader log = transaction.log();
    long seq = LogPosition.seq(request.position(), log);
    List<Copy> copies = new ArrayList<>();
    if (seq > 0 && !request.collectionIds().isEmpty()) {
      for (Checkpoints other : Checkpoints.read(transaction)) {
        if (other.collectionIds().containsAll(request.collectionIds())) {
          other
              .copy(seq, transaction)
              .ifPresent(it -> copies.add(new Copy(other.hub().toString(), it)));
        }
      }
    }
    return new CheckResult(
        instance,
        request.position().isEmpty() || seq > 0,
        LogPosition.after(log.newestSeq(), log),
        present,
        copies,
        present.cardinality() < request.commits().size()
            && !new ErasureRecords(transaction.local()).orders().isEmpty());
  }

  Bytes encode() {
    var out = new ByteSink().prefixed(instance).octet(hasPosition ? 1 : 0).prefixed(position);
    out.prefixed(Bytes.wrap(present.toByteArray()));
    if (!copies.isEmpty() || mayHaveErased) {
      out.varint(copies.size());
      copies.forEach(copy -> out.text(copy.hub).prefixed(copy.position));
    }
    if (mayHaveErased) {
      out.octet(1);
    }
    return Bytes.wrap(out.toBytes());
  }

  public static CheckResult read(ByteSource in) {
    return new CheckResult(
        in.prefixed(),
        in.octet() == 1,
        in.prefixed(),
        BitSet.valueOf(in.prefixed().toArray()),
        in.isAtEnd() ? List.of() : in.list(it -> new Copy(it.text(), it.prefixed())),
        !in.isAtEnd() && in.octet() == 1);
  }
}
