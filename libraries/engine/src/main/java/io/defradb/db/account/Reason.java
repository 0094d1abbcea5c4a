package io.defradb.db.account;

import io.defradb.api.PublicApi;
import io.defradb.db.account.AccountEntry.State;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The reason why an accepted write is withheld or lost. Its label is stored, sent to hubs and used
 * in metrics, so a constant is never renamed.
 */
@PublicApi
public enum Reason {
  OUTSIDE_FILTER(
      State.WITHHELD,
      "The documents are outside the filter of what this node sends. Widen the filter, correct the"
          + " member's labels, or change the documents so that they match."),
  LEFT_FILTER(
      State.WITHHELD,
      "The documents were changed after they had left the filter of what this node sends. Move them"
          + " back on the receiver, or widen the filter."),
  NO_FLOW(
      State.WITHHELD,
      "This node does not send the type. In a fleet, add a flow up for its role, with the right to"
          + " write, and give the member the labels that the filter uses. In a sync, push the type."),
  OTHER_GROUP(
      State.WITHHELD,
      "The documents flow down only to devices of another group of hubs, and groups exchange no"
          + " documents. Write them at a hub of that group, and delete them here."),
  REJECTED(
      State.WITHHELD,
      "The receiver rejects the changes. Grant their author the right there, or move the documents"
          + " into the author's filter. If a revoked member has signed earlier changes, export the"
          + " documents and write them again at a hub."),
  NOT_APPLIED(
      State.WITHHELD,
      "The receiver has stored the changes, but lacks a key or a fitting field to show them. The"
          + " problems in this node's status name it."),
  RECEIVED_NOT_APPLIED(
      State.WITHHELD,
      "This node has received changes that it cannot show. Give it their encryption key, or the"
          + " fields that their author has. Write a protected value again if no member has it."),
  DELETED_ID(
      State.LOST,
      "This node has created documents with DocIDs that another node had deleted. Create them with"
          + " other values, or with a higher generation of their key."),
  DELETED_DOCUMENT(
      State.LOST,
      "Another node had deleted the documents before it had these changes. The history still has"
          + " the values. Create the documents again if they are needed."),
  ERASED(
      State.LOST,
      "The documents were erased before this node had delivered their changes. To use a key again,"
          + " create its document with a higher generation."),
  DROPPED_UNCONFIRMED(
      State.LOST,
      "Retention or a truncate has removed the documents before a peer had confirmed them. Only a"
          + " backup can have them."),
  COLLECTION_DROPPED(
      State.LOST,
      "The collection was dropped before its changes were delivered. Only a backup can have them."),
  LOST_ON_DISK(
      State.LOST,
      "The node has started without the end of its write-ahead log, after a power failure or"
          + " damage. The documents are unknown. Repeat the writes of that moment if they are"
          + " needed."),
  REVOKED_BACKLOG(
      State.LOST,
      "A member was revoked, and its last report had these changes as undelivered. Only its folder has them: export them there before you delete it."),
  RESTORED_BACKLOG(
      State.LOST,
      "This member was restored from a copy that lacks changes which it had reported as withheld or"
          + " pending. The count is an estimate, and devices may have returned some of a hub's"
          + " changes. Restore a newer backup, or repeat the writes that are missing."),
  REPLACED_DEVICE(
      State.LOST,
      "These writes have lost against changes that this device does not receive, made by the device"
          + " that it replaces, by itself before a restore, or by another member. Further writes on"
          + " this device can lose, too."
          + " Write the values again at a hub."),
  KEEPER_LOST(
      State.LOST,
      "This node has evicted the documents, and no remaining keeper has their last state. Restore a"
          + " newer backup of a keeper, or take them from Kafka or an export."),
  KEEPER_UNREACHABLE(
      State.WITHHELD,
      "This node has evicted the documents, and the keepers that respond lack their last state."
          + " Start the other keepers. Revoke a dead hub, or remove a dead keeper from the policy."),
  KEEPER_UNVERIFIED(
      State.LOST,
      "This node has evicted the documents, and their markers have expired. A keeper has lost"
          + " data or was removed, and may have had the only copy. Look for them on a keeper."),
  SENDER_EVICTED(
      State.LOST,
      "A peer has evicted the documents before this node had fetched their last changes, so this"
          + " node lacks them or shows an older state. Take them from Kafka or the peer's keepers."),
  OUTDATED_BY_EVICTION(
      State.LOST,
      "A peer has changed and evicted the documents while this node was away, so this node shows an"
          + " older state. Only Kafka has the changes. Truncate the collection here, and let the peer"
          + " keep documents for longer than any outage."),
  PARTLY_RETURNED(
      State.WITHHELD,
      "Only a part of the history of these evicted documents has returned, so they show an older"
          + " state and reject writes. Fetch them again while a keeper is reachable."),
  COUNTER_INEXACT(
      State.LOST,
      "Counters of the documents may lack increments. Their history was cut, and the nodes could"
          + " not compare their increments. Check the totals, and add what is missing."),
  RETURN_REJECTED(
      State.WITHHELD,
      "This device has received changes that its hub lacks, and only a writer can return them,"
          + " because they are unsigned, cut, protected, outside their author's filter, or of a revoked author. Start their"
          + " author or another hub, let this device's role write the documents, or truncate the collection here."),
  MISSED_MOVE(
      State.WITHHELD,
      "The documents have left this device's filter by concurrent changes that its hub cannot send,"
          + " so the device shows an older state. Truncate the collection on the device, and run"
          + " `defradb fleet check --repair`."),
  HIDDEN_BY_OWN_CHANGE(
      State.LOST,
      "This node does not show received changes, because they have lost against changes or"
          + " deletions that it does not send, or that its hub rejects. Truncate the collection here and run `defradb fleet"
          + " check --repair`, or add a flow up."),
  MQTT_REJECTED(
      State.LOST,
      "The messages do not fit their rules or types, or may be repetitions. `defradb client mqtt rejected` shows their reasons, on this node or on its hub. Correct the rule or the type, and the node stores them by itself. Possible repetitions wait for `defradb client mqtt retry` or `discard`. For discarded messages, acknowledge this entry."),
  MQTT_SESSION_LOST(
      State.LOST,
      "The broker had forgotten this node's session, with any messages that waited in it, or the broker or the client ID was changed. Give the broker a persistent store, and let it keep sessions for longer than any outage."),
  REVOKED(
      State.WITHHELD,
      "This member was revoked, so no hub of its fleet accepts its changes. Export the documents"
          + " before you delete its folder, or move it to another fleet with `fleet invite"
          + " --from-fleet`.");

  private final State state;
  private final String remedy;

  Reason(State state, String remedy) {
    this.state = state;
    this.remedy = remedy;
  }

  public State state() {
    return state;
  }

  /** Returns the stable name, such as {@code outside_filter}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns sentences that say what has happened, and what the operator can do. */
  public String remedy() {
    return remedy;
  }

  /** Returns the reason with a label; empty if only another release knows the label. */
  public static Optional<Reason> ofLabel(String label) {
    return Arrays.stream(values()).filter(reason -> reason.label().equals(label)).findFirst();
  }
}
