package io.defradb.replication.keeper;

import io.defradb.db.keeper.Confirmation;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.digest.ChainCodec;

/**
 * The response to a {@link KeeperRequest.Confirm}.
 *
 * @param isRestored whether the keeper's log lacks the requested position
 * @param position an end of the keeper's log that is on its disk; empty if it has confirmed nothing
 */
record ConfirmResponse(Confirmation confirmation, boolean isRestored, Bytes position) {
  void write(ByteSink out) {
    out.text(confirmation.blockingReason())
        .bool(confirmation.isForgetting())
        .varint(confirmation.verdicts().size());
    confirmation
        .verdicts()
        .forEach(verdict -> out.octet(verdict.progress().ordinal()).bool(verdict.isWhole()));
    out.bool(isRestored).prefixed(position);
  }

  static ConfirmResponse read(ByteSource in, int claims) {
    var confirmation =
        new Confirmation(
            in.text(),
            in.bool(),
            in.list(
                each ->
                    new Confirmation.Verdict(
                        each.oneOf(Confirmation.Progress.values()), each.bool())));
    if (!confirmation.verdicts().isEmpty() && confirmation.verdicts().size() != claims) {
      throw ChainCodec.fault();
    }
    return new ConfirmResponse(confirmation, in.bool(), in.prefixed());
  }
}
