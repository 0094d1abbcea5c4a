package io.defradb.fleet;

import io.defradb.acp.Principal;
import io.defradb.api.PublicApi;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The fleet operations of a node. All methods block and are thread-safe. Except for {@link
 * #status}, {@link #check} and {@link #join}, they throw unless the node is a hub or, for {@link
 * #plan} and {@link #apply}, belongs to no fleet yet.
 */
@PublicApi
public interface Fleet {
  /** Returns what {@link #apply} would do with the text of a {@code fleet.yaml}. */
  Plan plan(String yaml, Principal caller);

  /**
   * Creates the fleet with this node as its first hub, or rolls out a change.
   *
   * @param expectedNumber the {@link Plan#number} that the caller has reviewed; 0 = any
   */
  Plan apply(String yaml, long expectedNumber, Principal caller, Confirmation confirmation);

  /**
   * Issues a token. With the name of a device, it is for that device, which keeps its data. It also
   * keeps its role or its labels if the request has none.
   */
  Invitation invite(Invitation.Request request, Confirmation confirmation);

  /**
   * Changes the role and labels of a device, also of an offline one, and returns what that strands.
   */
  List<Stranding> change(MemberChange change, Confirmation confirmation);

  /** Admits a device that this hub rejects because a revoked hub has signed its certificate. */
  void admit(String name);

  /**
   * Redeems a new token on a device that is a member already. The device keeps its data. Throws if
   * the hub rejects the token. If the hub cannot be reached, it throws too, and the device keeps
   * dialling it.
   */
  void join(String token);

  /**
   * Excludes a member for good, and returns what that strands.
   *
   * @param keepsCommits whether other members may still deliver the commits that it has signed
   */
  List<Stranding> revoke(String name, boolean keepsCommits, Confirmation confirmation);

  /** Returns all members on a hub, and only this node on a device; empty outside a fleet. */
  Optional<FleetStatus> status();

  /**
   * Hides entries and warnings of a member's account at all hubs until they grow, also if the
   * member is offline or revoked. Throws POSITION_MISMATCH unless the status still shows all of
   * them.
   *
   * @param ids see {@link MemberAccount#ids}
   */
  void acknowledge(String name, Set<String> ids);

  /**
   * Starts to compare what the members hold: all members on a hub, and only this node on a device.
   * Throws {@code INVALID_ARGUMENT} if the request names what the fleet lacks.
   */
  CompletableFuture<FleetCheck> check(FleetCheck.Request request);

  /** Returns the fleet's private key as one line of text. Throws if the key is offline. */
  String exportKey();

  /** Deletes the fleet's key from this hub. The caller proves that it has a copy. */
  void removeKey(String key);

  /** Stores an exported key on this hub. */
  void importKey(String key);

  /** Replaces the fleet's key, which must be on this hub, with a new key. */
  void replaceKey();
}
