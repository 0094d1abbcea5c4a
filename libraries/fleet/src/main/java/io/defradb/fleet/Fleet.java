package io.defradb.fleet;

import io.defradb.acp.Principal;
import java.util.Optional;

/**
 * The fleet operations of a node. All methods block and are thread-safe. Except for {@link
 * #status}, they throw unless the node is a hub or, for {@link #plan} and {@link #apply}, belongs
 * to no fleet yet.
 */
public interface Fleet {
  /** Returns what {@link #apply} would do with the text of a {@code fleet.yaml}. */
  Plan plan(String yaml, Principal caller);

  /**
   * Creates the fleet with this node as its first hub, or rolls out a change.
   *
   * @param expectedNumber the {@link Plan#number} that the caller has reviewed; 0 = any
   */
  Plan apply(String yaml, long expectedNumber, Principal caller);

  Invitation invite(Invitation.Request request);

  /**
   * Excludes a member for good.
   *
   * @param keepsCommits whether other members may still deliver the commits that it has signed
   */
  void revoke(String name, boolean keepsCommits);

  /** Returns all members on a hub, and only this node on a device; empty outside a fleet. */
  Optional<FleetStatus> status();

  /** Returns the fleet's private key as one line of text. Throws if the key is offline. */
  String exportKey();

  /** Deletes the fleet's key from this hub. The caller proves that it has a copy. */
  void removeKey(String key);

  /** Stores an exported key on this hub. */
  void importKey(String key);

  /** Replaces the fleet's key, which must be on this hub, with a new key. */
  void replaceKey();
}
