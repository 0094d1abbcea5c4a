package io.defradb.db.account;

import io.defradb.api.PublicApi;
import io.defradb.db.account.AccountEntry.State;
import java.util.Arrays;
import java.util.Optional;

/**
 * The reason why an accepted write is withheld or lost. A later release can have further reasons.
 */
@PublicApi
public enum Reason {
  OUTSIDE_FILTER,
  LEFT_FILTER,
  NO_FLOW,
  OTHER_GROUP,
  REJECTED,
  NOT_APPLIED,
  RECEIVED_NOT_APPLIED,
  DELETED_ID,
  DELETED_DOCUMENT,
  ERASED,
  DROPPED_UNCONFIRMED,
  COLLECTION_DROPPED,
  LOST_ON_DISK,
  REVOKED_BACKLOG,
  RESTORED_BACKLOG,
  REPLACED_DEVICE,
  KEEPER_LOST,
  KEEPER_UNREACHABLE,
  KEEPER_UNVERIFIED,
  SENDER_EVICTED,
  OUTDATED_BY_EVICTION,
  PARTLY_RETURNED,
  COUNTER_INEXACT,
  RETURN_REJECTED,
  MISSED_MOVE,
  HIDDEN_BY_OWN_CHANGE,
  MQTT_REJECTED,
  MQTT_SESSION_LOST,
  REVOKED;

  public State state() {
    return State.of(Notice.valueOf(name()));
  }

  /** Returns the stable name, such as {@code outside_filter}. */
  public String label() {
    return Notice.valueOf(name()).label();
  }

  /** Returns sentences that say what has happened, and what the operator can do. */
  public String remedy() {
    return Notice.valueOf(name()).remedy();
  }

  /** Returns the reason with a label; empty if only another release knows the label. */
  public static Optional<Reason> ofLabel(String label) {
    return Arrays.stream(values()).filter(reason -> reason.label().equals(label)).findFirst();
  }
}
