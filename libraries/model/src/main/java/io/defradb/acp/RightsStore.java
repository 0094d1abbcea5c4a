package io.defradb.acp;

import io.defradb.acp.DocumentRights.Key;
import io.defradb.acp.policy.Policy;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads and replaces the rights of documents for replication, within one transaction. It checks no
 * permissions. All collections that are passed to it must have a policy. For one thread.
 */
public final class RightsStore {
  private static final AccessKeys KEYS = AccessKeys.DOCUMENTS;
  private static final int FORMAT = 1;
  private static final int HEADER_BYTES = 2;
  private static final DocId ANY = new DocId("");

  private final AccessSnapshot store;
  private final PolicyCache cache;
  private final InstantSource clock;
  private final Listener listener;
  private final Map<String, StoredPolicy> policies = new HashMap<>();

  /** Is notified when the rights of a document are replaced. */
  @FunctionalInterface
  public interface Listener {
    /**
     * Reports a change.
     *
     * @param isOwnerReplaced whether the document was closed, or had another owner
     */
    void changed(
        CollectionVersion collection, DocId docId, boolean isOwnerReplaced, LostReaders lost);
  }

  /**
   * The rights of a document without its relationships.
   *
   * @param owner see {@link DocumentRights}, also for {@code creator}
   * @param isConfirmed whether an authority has sent rights of the document
   */
  public record Ownership(String owner, String creator, boolean isConfirmed) {
    public boolean isPublic() {
      return owner.equals(DocumentRights.PUBLIC);
    }

    public boolean isClosed() {
      return owner.equals(DocumentRights.CLOSED);
    }
  }

  private record Document(StoredPolicy policy, String resource, String object) {
    byte[] owner() {
      return KEYS.owner(policy.number(), resource, object);
    }

    byte[] origin() {
      return KEYS.origin(policy.number(), resource, object);
    }

    byte[] relationship(Key key) {
      return KEYS.relationship(policy.number(), resource, object, key.relation(), key.actor());
    }

    byte[] revocation(Key key) {
      return KEYS.revocation(policy.number(), resource, object, key.relation(), key.actor());
    }
  }

  RightsStore(AccessSnapshot store, PolicyCache cache, InstantSource clock, Listener listener) {
    this.store = store;
    this.cache = cache;
    this.clock = clock;
    this.listener = listener;
  }

  /** Returns whether {@link #share} was ever called. */
  public boolean isShared() {
    return store.get(KEYS.replica()) != null;
  }

  /**
   * Records all further revocations, so that other nodes can learn of them.
   *
   * @param replicaId a number that no other node uses, nor a copy of this store
   */
  public void share(long replicaId) {
    store.put(KEYS.replica(), ByteBuffer.allocate(Long.BYTES).putLong(replicaId).array());
  }

  /** Lets callers add policies and relationships from now on, however the node is started. */
  public void enable() {
    if (store.get(KEYS.enabled()) == null) {
      store.put(KEYS.enabled(), new byte[] {FORMAT});
    }
  }

  /** Returns {@code null} if the document has no owner, and no rights of it were received. */
  public @Nullable Ownership ownership(CollectionVersion collection, DocId docId) {
    Document document = document(collection, docId);
    String owner = Relationships.did(store.get(document.owner()));
    byte[] origin = store.get(document.origin());
    if (origin == null) {
      return owner == null ? null : new Ownership(owner, "", false);
    }
    if (origin.length < HEADER_BYTES || origin[0] != FORMAT) {
      throw new DefraException(ErrorCode.CORRUPT, "the origin of an owner can not be read");
    }
    return new Ownership(
        owner == null ? DocumentRights.PUBLIC : owner,
        new String(origin, HEADER_BYTES, origin.length - HEADER_BYTES, StandardCharsets.UTF_8),
        origin[1] == 1);
  }

  /** Returns the granted and the revoked relationships to a document. */
  public SortedMap<Key, RelationshipState> relationships(
      CollectionVersion collection, DocId docId) {
    Document document = document(collection, docId);
    int number = document.policy.number();
    SortedMap<Key, RelationshipState> states = new TreeMap<>();
    byte[] revoked = KEYS.revocations(number, document.resource, document.object);
    store.forEach(
        revoked, (key, value) -> states.put(key(key, revoked), Revocations.decode(value)));
    byte[] granted = KEYS.relationships(number, document.resource, document.object);
    store.forEach(
        granted,
        (stored, value) -> {
          Key key = key(stored, granted);
          states.put(key, states.getOrDefault(key, RelationshipState.ABSENT).granted());
        });
    return states;
  }

  /** Returns whether any relationship to a document was ever revoked. */
  public boolean hasRevocations(CollectionVersion collection, DocId docId) {
    return relationships(collection, docId).values().stream()
        .anyMatch(state -> !state.revocations().isEmpty());
  }

  /** Returns when this node has stored each current relationship to a document. */
  public Map<Key, Instant> grantTimes(CollectionVersion collection, DocId docId) {
    Document document = document(collection, docId);
    return times(KEYS.relationships(document.policy.number(), document.resource, document.object));
  }

  /** Returns when a caller of this node has last revoked each relationship to a document. */
  public Map<Key, Instant> revocationTimes(CollectionVersion collection, DocId docId) {
    Document document = document(collection, docId);
    return times(KEYS.revokedAt(document.policy.number(), document.resource, document.object));
  }

  private Map<Key, Instant> times(byte[] prefix) {
    Map<Key, Instant> times = new TreeMap<>();
    store.forEach(prefix, (key, value) -> times.put(key(key, prefix), Relationships.time(value)));
    return times;
  }

  /** Returns whether a collection has a policy that this node stores. */
  public boolean governs(CollectionVersion collection) {
    CollectionVersion.Policy link = collection.policy();
    return link != null
        && link.id().matches("[0-9a-f]{64}")
        && store.get(KEYS.policy(link.id())) != null;
  }

  /**
   * Visits the documents of a collection's resource that have granted or revoked relationships,
   * each at most twice.
   */
  public void forEachRelated(CollectionVersion collection, Consumer<DocId> visitor) {
    Document any = document(collection, ANY);
    int number = any.policy.number();
    var last = new AtomicReference<>("");
    for (byte[] prefix :
        List.of(KEYS.relationships(number, any.resource), KEYS.revocations(number, any.resource))) {
      store.forEach(
          prefix,
          (key, value) -> {
            String object = AccessKeys.texts(key, prefix.length).getFirst();
            if (!object.equals(last.getAndSet(object))) {
              visitor.accept(new DocId(object));
            }
          });
    }
  }

  /**
   * Counts an actor's relationships in a collection's resource, including ownerships, by a scan.
   */
  public long countHeld(CollectionVersion collection, String actor) {
    Document any = document(collection, ANY);
    var count = new LongAdder();
    store.forEach(
        KEYS.owners(any.policy.number(), any.resource),
        (key, value) -> count.add(actor.equals(Relationships.did(value)) ? 1 : 0));
    byte[] prefix = KEYS.relationships(any.policy.number(), any.resource);
    store.forEach(
        prefix,
        (key, value) ->
            count.add(actor.equals(AccessKeys.texts(key, prefix.length).get(2)) ? 1 : 0));
    return count.sum();
  }

  /** Counts the documents of a collection's resource that have an owner, by a scan. */
  public long countOwned(CollectionVersion collection) {
    Document any = document(collection, ANY);
    var count = new LongAdder();
    store.forEach(
        KEYS.owners(any.policy.number(), any.resource), (key, value) -> count.increment());
    return count.sum();
  }

  /** Removes the owner and the grants of a document that this node does not store. */
  public void unregister(CollectionVersion collection, DocId docId) {
    Document document = document(collection, docId);
    store.delete(document.owner());
    store.delete(document.origin());
    store.deleteAll(
        KEYS.relationships(document.policy.number(), document.resource, document.object));
  }

  private static Key key(byte[] stored, byte[] prefix) {
    List<String> texts = AccessKeys.texts(stored, prefix.length);
    return new Key(texts.get(0), texts.get(1));
  }

  /** Replaces the rights of a document, which need not be stored on this node. */
  public void put(
      CollectionVersion collection, DocId docId, DocumentRights rights, boolean isConfirmed) {
    Document document = document(collection, docId);
    Ownership before = ownership(collection, docId);
    var after = new Ownership(rights.owner(), rights.creator(), isConfirmed);
    if (!after.equals(before)) {
      putOwnership(document, after);
    }
    SortedMap<Key, RelationshipState> old = relationships(collection, docId);
    var states = new TreeMap<>(rights.relationships());
    old.keySet().forEach(key -> states.putIfAbsent(key, RelationshipState.ABSENT));
    states.entrySet().removeAll(old.entrySet());
    states.forEach((key, state) -> putRelationship(document, key, state, rights.owner()));
    String formerOwner = before == null ? DocumentRights.PUBLIC : before.owner;
    List<String> named = new ArrayList<>(List.of(formerOwner, after.owner));
    old.keySet().forEach(key -> named.add(key.actor()));
    states.keySet().forEach(key -> named.add(key.actor()));
    listener.changed(
        collection,
        docId,
        before != null && !before.isPublic() && !before.owner.equals(after.owner),
        LostReaders.of(
            named,
            readers(document, formerOwner, key -> isGranted(old, key)),
            readers(document, after.owner, key -> isGranted(rights.relationships(), key))));
  }

  private static boolean isGranted(Map<Key, RelationshipState> states, Key key) {
    return states.getOrDefault(key, RelationshipState.ABSENT).isGranted();
  }

  /** Returns the readers that a document has lost by the relationship just added or removed. */
  public LostReaders lostBy(CollectionVersion collection, DocId docId, Key changed) {
    Document document = document(collection, docId);
    String owner = Objects.requireNonNull(Relationships.did(store.get(document.owner())));
    List<String> named = new ArrayList<>(List.of(changed.actor()));
    if (changed.actor().equals(Relationships.EVERYBODY)) {
      named.add(owner);
      relationships(collection, docId).keySet().forEach(key -> named.add(key.actor()));
    }
    Predicate<Key> isGranted = key -> store.get(document.relationship(key)) != null;
    return LostReaders.of(
        named,
        readers(document, owner, key -> isGranted.test(key) != key.equals(changed)),
        readers(document, owner, isGranted));
  }

  /** Returns a test of whether a DID may read a document that has the given rights. */
  private static Predicate<String> readers(
      Document document, String owner, Predicate<Key> isGranted) {
    Policy policy = document.policy.policy();
    return did -> {
      Predicate<String> has =
          relation ->
              Relationships.has(
                  owner, relation, did, actor -> isGranted.test(new Key(relation, actor)));
      return owner.equals(DocumentRights.PUBLIC)
          || AccessRequests.REQUIRED.stream()
              .anyMatch(permission -> policy.isGranted(document.resource, permission, has));
    };
  }

  /** Records that an authority has sent rights that do not change the given current ones. */
  public void confirm(CollectionVersion collection, DocId docId, DocumentRights rights) {
    putOwnership(
        document(collection, docId), new Ownership(rights.owner(), rights.creator(), true));
  }

  private void putOwnership(Document document, Ownership ownership) {
    if (ownership.owner.equals(DocumentRights.PUBLIC)) {
      store.delete(document.owner());
    } else {
      store.put(document.owner(), Relationships.record(ownership.owner, clock));
    }
    byte[] creator = ownership.creator.getBytes(StandardCharsets.UTF_8);
    store.put(
        document.origin(),
        ByteBuffer.allocate(HEADER_BYTES + creator.length)
            .put((byte) FORMAT)
            .put((byte) (ownership.isConfirmed ? 1 : 0))
            .put(creator)
            .array());
  }

  private void putRelationship(Document document, Key key, RelationshipState state, String owner) {
    if (state.isGranted()) {
      store.put(document.relationship(key), Relationships.record(owner, clock));
    } else {
      store.delete(document.relationship(key));
    }
    if (state.revocations().isEmpty()) {
      store.delete(document.revocation(key));
    } else {
      store.put(document.revocation(key), Revocations.encode(state));
    }
  }

  /** Returns the rules of a stored policy. */
  public Policy rules(String policyId) {
    return policies.computeIfAbsent(policyId, this::policy).policy();
  }

  private Document document(CollectionVersion collection, DocId docId) {
    CollectionVersion.Policy link = collection.policy();
    if (link == null) {
      throw new IllegalArgumentException("the collection has no policy");
    }
    return new Document(
        policies.computeIfAbsent(link.id(), this::policy), link.resourceName(), docId.text());
  }

  private StoredPolicy policy(String id) {
    byte[] record = store.get(KEYS.policy(id));
    if (record == null) {
      throw new DefraException(ErrorCode.CORRUPT, "the policy of a collection is not stored");
    }
    return cache.decode(record);
  }
}
