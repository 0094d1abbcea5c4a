package io.defradb.db.merge;

import io.defradb.db.BlockMerger;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link DeliveryRules} and counts the rejections. A rejection has the code NOT_ADMITTED,
 * and the same commit may be accepted later. Thread-safe.
 */
public final class DeliveryCheck {
  /** Begins the message of a rejection. Senders recognize the cause by it. */
  public static final String MESSAGE = "the receiving node does not admit the commit";

  private final DeliveryRules rules;
  private final LongAdder rejections = new LongAdder();

  DeliveryCheck(DeliveryRules rules) {
    this.rules = rules;
  }

  /** Throws NOT_ADMITTED unless the peer may deliver commits of the collection. */
  public void requireReceived(String peerId, CollectionVersion collection) {
    if (rules.isEnforced() && !rules.receives(peerId, collection)) {
      throw rejection("the sending node may not write " + collection.name());
    }
  }

  /** Makes a merger check every commit, if the rules are enforced. */
  void guard(BlockMerger merger, String peerId) {
    if (rules.isEnforced()) {
      merger.guard((collection, signer) -> requireAdmitted(peerId, collection, signer));
    }
  }

  private void requireAdmitted(
      String peerId, CollectionVersion collection, @Nullable String signer) {
    requireReceived(peerId, collection);
    if (!rules.admitsSigner(peerId, collection, signer == null ? "" : signer)) {
      throw rejection(
          signer == null
              ? "it or one of its ancestors is not signed"
              : "its history has a commit of "
                  + signer
                  + ", which is unknown, revoked or may not write "
                  + collection.name());
    }
  }

  private DefraException rejection(String reason) {
    rejections.increment();
    return new DefraException(ErrorCode.NOT_ADMITTED, MESSAGE + ": " + reason);
  }

  /** Returns the number of rejections since the start. */
  public long countRejections() {
    return rejections.sum();
  }
}
