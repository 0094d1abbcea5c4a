package io.defradb.acp;

import io.defradb.acp.policy.Policy;
import io.defradb.acp.policy.PolicyFault;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores the access control relationships of one policy, such as "Alice is a reader of this
 * document", and evaluates permissions against them. For one thread.
 */
final class Relationships {
  static final String EVERYBODY = "*";
  private static final int FORMAT = 1;
  private static final int HEADER_BYTES = 9;
  private static final int NAME_CHARACTERS_MAX = 10_000;

  private final AccessStore store;
  private final AccessKeys keys;
  private final StoredPolicy stored;
  private final Policy policy;
  private final InstantSource clock;

  /** A protected object. */
  record Target(String resource, String object) {}

  Relationships(AccessStore store, AccessKeys keys, StoredPolicy stored, InstantSource clock) {
    this.store = store;
    this.keys = keys;
    this.stored = stored;
    this.policy = stored.policy();
    this.clock = clock;
  }

  /** Returns the owner's DID; {@code null} if the object is not registered. */
  @Nullable String owner(Target target) {
    return did(store.get(keys.owner(stored.number(), target.resource, target.object)));
  }

  /** Returns the DID of an owner's record; {@code null} without a record. */
  static @Nullable String did(byte @Nullable [] record) {
    if (record == null) {
      return null;
    }
    if (record.length < HEADER_BYTES || record[0] != FORMAT) {
      throw new DefraException(ErrorCode.CORRUPT, "an owner's record can not be read");
    }
    return new String(
        Arrays.copyOfRange(record, HEADER_BYTES, record.length), StandardCharsets.UTF_8);
  }

  /**
   * Registers an object with its owner.
   *
   * @throws DefraException INVALID_ARGUMENT if it has an owner
   */
  void register(Target target, String owner) {
    if (owner(target) != null) {
      throw PolicyFault.OPERATION_FORBIDDEN.of(
          "register object failed: object already registered",
          "policy",
          policy.id(),
          "resource",
          target.resource,
          "id",
          target.object);
    }
    store.put(keys.owner(stored.number(), target.resource, target.object), record(owner, clock));
    if (isReceived(target)) { // another node has created the same document without an identity
      store.delete(keys.origin(stored.number(), target.resource, target.object));
    }
  }

  /** Returns whether another node has sent the rights of an object. */
  boolean isReceived(Target target) {
    return store.get(keys.origin(stored.number(), target.resource, target.object)) != null;
  }

  /**
   * Returns whether an actor has a permission on an object.
   *
   * @param owner the object's owner
   * @param did the actor
   */
  boolean isGranted(Target target, String owner, String permission, String did) {
    return policy.isGranted(
        target.resource, permission, relation -> has(target, owner, relation, did));
  }

  private boolean has(Target target, String owner, String relation, String did) {
    return has(owner, relation, did, actor -> store.get(key(target, relation, actor)) != null);
  }

  /**
   * Returns whether an actor has a relation to an object.
   *
   * @param isGrantedTo whether the relation is granted to a DID, or to {@code *}
   */
  static boolean has(String owner, String relation, String did, Predicate<String> isGrantedTo) {
    if (relation.equals(Policy.OWNER)) {
      return owner.equals(did);
    }
    return (!did.isEmpty() && isGrantedTo.test(did)) || isGrantedTo.test(EVERYBODY);
  }

  private byte[] key(Target target, String relation, String actor) {
    return keys.relationship(stored.number(), target.resource, target.object, relation, actor);
  }

  /**
   * Grants a relation to {@code actor}.
   *
   * @return whether the actor had it
   * @throws DefraException FORBIDDEN, INVALID_ARGUMENT
   */
  boolean add(Target target, String relation, String requester, String actor) {
    if (!actor.equals(EVERYBODY) && actor.split(":", 3).length < 3) {
      throw setFault(
          PolicyFault.BAD_INPUT,
          "actor must be a valid did: " + actor + " is not a valid did: relationship",
          "did",
          actor);
    }
    if (relation.equals(Policy.OWNER)) {
      throw setFault(
          PolicyFault.OPERATION_FORBIDDEN,
          "creating an owner relationship is not allowed, consider registering the object");
    }
    String owner = owner(target);
    if (owner == null) {
      throw setFault(
          PolicyFault.NOT_FOUND,
          "cannot set relationship for unregistered object",
          "policy",
          policy.id(),
          "resource",
          target.resource,
          "object",
          target.object);
    }
    requireRelation("set relationship failed: ", target, relation);
    if (!isManager(target, owner, relation, requester)) {
      throw setFault(
          PolicyFault.UNAUTHORIZED,
          "cannot create relationship: actor is not a manager of relation",
          "policy",
          policy.id(),
          "relation",
          relation,
          "actor",
          requester);
    }
    return put(target, relation, requester, actor);
  }

  private boolean put(Target target, String relation, String requester, String actor) {
    byte[] key = key(target, relation, checked(actor));
    if (store.get(key) != null) {
      return true;
    }
    if (!policy.isForActors(target.resource, relation)) {
      throw setFault(
          PolicyFault.BAD_INPUT,
          "subject not allowed",
          "policy",
          policy.id(),
          "resource",
          target.resource,
          "relation",
          relation);
    }
    store.put(key, record(requester, clock));
    if (store.get(keys.replica()) != null) {
      conflictWithReceivedRights(target);
    }
    return false;
  }

  private static String checked(String actor) {
    if (actor.length() > NAME_CHARACTERS_MAX) {
      throw new DefraException(ErrorCode.TOO_LARGE, "an actor's name is too long");
    }
    return actor;
  }

  /**
   * Revokes a relation from {@code actor}. An empty actor means {@code *}, as in the Go node.
   *
   * @return whether the actor had it
   * @throws DefraException FORBIDDEN, INVALID_ARGUMENT
   */
  boolean remove(Target target, String relation, String requester, String actor) {
    String prefix = "delete relationship failed: ";
    if (relation.equals(Policy.OWNER)) {
      throw PolicyFault.OPERATION_FORBIDDEN.of(
          prefix + "deleting an owner relationship is not allowed, consider archiving the object");
    }
    requireRelation(prefix, target, relation);
    String owner = owner(target);
    if (owner == null || !isManager(target, owner, relation, requester)) {
      throw PolicyFault.UNAUTHORIZED.of(
          prefix + "cannot delete relationship: actor is not a manager of relation",
          "policy",
          policy.id(),
          "relation",
          relation,
          "actor",
          requester);
    }
    String revoked = actor.isEmpty() ? EVERYBODY : checked(actor);
    recordRevocation(target, relation, revoked);
    byte[] key = key(target, relation, revoked);
    if (store.get(key) == null) {
      return false;
    }
    store.delete(key);
    store.put(
        keys.revokedAt(stored.number(), target.resource, target.object, relation, revoked),
        record(requester, clock));
    return true;
  }

  /** Records a revocation for other nodes, also of a grant that has not arrived yet. */
  private void recordRevocation(Target target, String relation, String actor) {
    byte[] replica = store.get(keys.replica());
    if (replica != null) {
      byte[] key =
          keys.revocation(stored.number(), target.resource, target.object, relation, actor);
      RelationshipState before = Revocations.decode(store.get(key));
      store.put(key, Revocations.encode(before.revoked(ByteBuffer.wrap(replica).getLong())));
      conflictWithReceivedRights(target);
    }
  }

  /** Writes the owner's record again, which a concurrent {@link RightsStore#put} has read. */
  private void conflictWithReceivedRights(Target target) {
    byte[] key = keys.owner(stored.number(), target.resource, target.object);
    store.put(key, Objects.requireNonNull(store.get(key)));
  }

  /** Revokes the relations that give rights. Bans stay for a restore of an older backup. */
  void removeGrants(Target target) {
    stored.policy().relations(target.resource).stream()
        .filter(relation -> !stored.policy().isSubtracted(target.resource, relation))
        .forEach(relation ->
            store.deleteAll(
                keys.relationships(stored.number(), target.resource, target.object, relation)));
  }

  /** Revokes all relations to an object, except that of its owner. */
  void removeAll(Target target) {
    store.deleteAll(keys.relationships(stored.number(), target.resource, target.object));
  }

  private void requireRelation(String prefix, Target target, String relation) {
    if (!policy.hasRelation(target.resource, relation)) {
      throw PolicyFault.NOT_FOUND.of(
          prefix + "relation not found in resource",
          "policy",
          policy.id(),
          "resource",
          target.resource,
          "relation",
          relation);
    }
  }

  private boolean isManager(Target target, String owner, String relation, String requester) {
    return policy.relations(target.resource).stream()
        .filter(manager -> policy.manages(target.resource, manager, relation))
        .anyMatch(manager -> has(target, owner, manager, requester));
  }

  private static DefraException setFault(PolicyFault fault, String text, String... context) {
    return fault.of("set relationship failed: " + text, context);
  }

  /** Encodes a relationship: format u8, milliseconds since 1970 i64, DID. */
  static byte[] record(String did, InstantSource clock) {
    byte[] bytes = did.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(HEADER_BYTES + bytes.length)
        .put((byte) FORMAT)
        .putLong(clock.millis())
        .put(bytes)
        .array();
  }

  /** Returns the time of a {@link #record}. */
  static Instant time(byte[] record) {
    return Instant.ofEpochMilli(ByteBuffer.wrap(record).getLong(1));
  }
}
