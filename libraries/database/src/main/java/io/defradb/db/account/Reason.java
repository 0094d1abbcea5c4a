package io.defradb.db.account;

import io.defradb.db.account.AccountEntry.State;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The reason why an accepted write is withheld or lost. Its label is stored, sent to hubs and used
 * in metrics, so a constant is never renamed.
 */
public enum Reason {
  OUTSIDE_FILTER(
      State.WITHHELD,
      "The documents are outside the filter of what this node sends. Widen the filter, correct the"
          + " member's labels, or change the documents so that they match."),
  NO_FLOW(
      State.WITHHELD,
      "No flow sends this type from this member. Add a flow up for its role, with the right to"
          + " write, and give the member the labels that the filter uses."),
  REJECTED(
      State.WITHHELD,
      "The receiver rejects the changes. Grant their author the right there, or move the documents"
          + " into the author's filter."),
  DELETED_DOCUMENT(
      State.LOST,
      "Another node had deleted the documents before it had these changes. The history still has"
          + " the values. Create the documents again if they are needed."),
  ERASED(
      State.LOST,
      "The documents were erased before this node had delivered its changes. To use a key again,"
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
      "A member was revoked before it had delivered these changes. Only its folder has them: export them there before you delete it."),
  REPLACED_DEVICE(
      State.LOST,
      "These writes have lost against the history of the device that this one replaces. Write the values again, here or at a hub.");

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
