package io.defradb.replication.gate.changes;

import io.defradb.db.Transaction;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.log.LogReader;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.LogPosition;
import io.defradb.replication.gate.PeerView;
import java.util.BitSet;

/**
 * The response to a {@link PullRequest.Check}.
 *
 * @param instance differs after each start of the server, which may have lost commits then
 * @param hasPosition whether the server's log still contains the requested position
 * @param position the end of the server's log
 * @param present the indexes of the commits that the server has
 */
public record CheckResult(Bytes instance, boolean hasPosition, Bytes position, BitSet present) {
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
    return new CheckResult(
        instance,
        request.position().isEmpty() || LogPosition.seq(request.position(), log) > 0,
        LogPosition.after(log.newestSeq(), log),
        present);
  }

  Bytes encode() {
    var out = new ByteSink().prefixed(instance).octet(hasPosition ? 1 : 0).prefixed(position);
    return Bytes.wrap(out.prefixed(Bytes.wrap(present.toByteArray())).toBytes());
  }

  public static CheckResult read(ByteSource in) {
    return new CheckResult(
        in.prefixed(), in.octet() == 1, in.prefixed(), BitSet.valueOf(in.prefixed().toArray()));
  }
}
