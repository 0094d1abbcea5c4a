package io.defradb.acp;

import io.defradb.acp.Relationships.Target;
import io.defradb.acp.policy.Policy;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.rule.PolicyCheck;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks and changes a caller's permissions on documents within one transaction, using the access
 * policies and relationships stored on this node. In doubt, access is denied.
 */
final class LocalDocumentAccess implements DocumentAccess {
  private static final AccessKeys KEYS = AccessKeys.DOCUMENTS;
  private static final Pattern ID = Pattern.compile("[0-9a-f]{64}");

  private final AccessStore store;
  private final boolean isOffered;
  private final PublicDocuments publicDocuments;
  private final InstantSource clock;
  private final PolicyCache cache;
  private final Map<String, StoredPolicy> policies = new HashMap<>();

  LocalDocumentAccess(
      AccessStore store,
      boolean isOffered,
      PublicDocuments publicDocuments,
      InstantSource clock,
      PolicyCache cache) {
    this.store = store;
    this.isOffered = isOffered;
    this.publicDocuments = publicDocuments;
    this.clock = clock;
    this.cache = cache;
  }

  @Override
  public boolean isAllowed(
      Principal principal, Permission permission, CollectionVersion collection, DocId docId) {
    CollectionVersion.Policy link = collection.policy();
    if (link == null || principal.isTrusted()) {
      return true;
    }
    StoredPolicy stored = find(link.id());
    if (stored == null || !stored.policy().hasResource(link.resourceName())) {
      return false;
    }
    var relationships = new Relationships(store, KEYS, stored, clock);
    var target = new Target(link.resourceName(), docId.text());
    String owner = relationships.owner(target);
    if (owner == null) {
      return true;
    }
    if (permission != Permission.READ) {
      return relationships.isGranted(target, owner, name(permission), principal.did());
    }
    return AccessRequests.REQUIRED.stream()
        .anyMatch(any -> relationships.isGranted(target, owner, any, principal.did()));
  }

  @Override
  public boolean hasPermission(
      Principal principal, String permission, CollectionVersion collection, DocId docId) {
    CollectionVersion.Policy link = collection.policy();
    StoredPolicy stored = link == null ? null : find(link.id());
    if (link == null || stored == null) {
      return false;
    }
    var relationships = new Relationships(store, KEYS, stored, clock);
    var target = new Target(link.resourceName(), docId.text());
    String owner = relationships.owner(target);
    return owner != null && relationships.isGranted(target, owner, permission, principal.did());
  }

  @Override
  public void checkPermission(String policyId, String resourceName, String permission) {
    Objects.requireNonNull(find(policyId)).policy().requirePermission(resourceName, permission);
  }

  private static String name(Permission permission) {
    return permission.name().toLowerCase(Locale.ROOT);
  }

  private @Nullable StoredPolicy find(String id) {
    StoredPolicy known = policies.get(id);
    if (known != null || !ID.matcher(id).matches()) {
      return known;
    }
    byte[] record = store.get(KEYS.policy(id));
    if (record == null) {
      return null;
    }
    StoredPolicy found = cache.decode(record);
    policies.put(id, found);
    return found;
  }

  @Override
  public @Nullable String owner(CollectionVersion collection, DocId docId) {
    CollectionVersion.Policy link = collection.policy();
    StoredPolicy stored = link == null ? null : find(link.id());
    return link == null || stored == null
        ? null
        : new Relationships(store, KEYS, stored, clock)
            .owner(new Target(link.resourceName(), docId.text()));
  }

  @Override
  public void registerCreated(Principal principal, CollectionVersion collection, DocId docId) {
    publicDocuments.checkCreate(principal, collection);
    CollectionVersion.Policy link = collection.policy();
    if (link == null || principal.isAnonymous()) {
      return;
    }
    StoredPolicy stored = find(link.id());
    if (stored == null) {
      throw new DefraException(ErrorCode.CORRUPT, "the policy of a collection is not stored");
    }
    var relationships = new Relationships(store, KEYS, stored, clock);
    var target = new Target(link.resourceName(), docId.text());
    String owner = relationships.owner(target);
    if (principal.did().equals(owner)) {
      if (!relationships.isReceived(target)) {
        relationships.removeAll(
            target); // a drop leaves bans behind, and in store format 1 all relationships
      }
      return;
    }
    if (owner != null) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "object already registered: another identity owns a document with this key or these values",
          "CreatorID",
          principal.did(),
          "DocID",
          docId.text());
    }
    relationships.register(target, principal.did());
  }

  @Override
  public PublicDocuments publicDocuments() {
    return publicDocuments;
  }

  @Override
  public String addPolicy(Principal creator, String text) {
    requireAvailable();
    AccessRequests.requirePolicy(creator, text);
    try {
      Policy policy = Policy.read(text, cache.parser(), this::nextNumber);
      byte[] record = StoredPolicy.encode(lastNumber(), clock.instant(), creator.did(), text);
      store.put(KEYS.policy(policy.id()), record);
      return policy.id();
    } catch (DefraException fault) {
      throw AccessRequests.policyFailed(
          creator, new DefraException(fault.code(), "CreatePolicy: " + fault.getMessage()));
    }
  }

  @Override
  public void takeOverPolicy(Principal creator, String text, String id) {
    requireAvailable();
    AccessRequests.requireCreator(creator);
    if (find(id) != null) {
      return;
    }
    int number =
        Policy.number(text, id, cache.parser())
            .orElseThrow(() ->
                new DefraException(
                    ErrorCode.INVALID_ARGUMENT,
                    "the policy ID belongs to another text",
                    "PolicyID",
                    id));
    if (number <= lastNumber()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "another policy already has the number of this one",
          "PolicyID",
          id,
          "Number",
          number);
    }
    store.put(KEYS.number(), ByteBuffer.allocate(4).putInt(number).array());
    store.put(KEYS.policy(id), StoredPolicy.encode(number, clock.instant(), creator.did(), text));
  }

  @Override
  public Map<String, String> policyTexts(Set<String> ids) {
    Map<String, String> texts = new LinkedHashMap<>();
    ids.stream()
        .filter(id -> find(id) != null)
        .sorted(Comparator.comparingInt(id -> Objects.requireNonNull(find(id)).number()))
        .forEach(id -> texts.put(id, Objects.requireNonNull(find(id)).text()));
    return texts;
  }

  private long nextNumber() {
    int next = Math.incrementExact(lastNumber());
    store.put(KEYS.number(), ByteBuffer.allocate(4).putInt(next).array());
    return next;
  }

  private int lastNumber() {
    byte[] stored = store.get(KEYS.number());
    return stored == null ? 0 : ByteBuffer.wrap(stored).getInt();
  }

  @Override
  public void check(String policyId, String resourceName) {
    if (!isAvailable()) {
      PolicyCheck.NONE.check(policyId, resourceName);
    }
    AccessRequests.requireLink(policyId, resourceName);
    StoredPolicy stored = find(policyId);
    if (stored == null) {
      throw AccessRequests.unknownPolicy(policyId);
    }
    stored.policy().requireInterface(resourceName, AccessRequests.REQUIRED);
  }

  @Override
  public boolean addRelationship(
      Principal requester, CollectionVersion collection, Relationship wanted) {
    return change(
        "add",
        requester,
        collection,
        wanted,
        (relationships, target) ->
            relationships.add(target, wanted.relation(), requester.did(), wanted.actor()));
  }

  @Override
  public boolean removeRelationship(
      Principal requester, CollectionVersion collection, Relationship wanted) {
    return change(
        "delete",
        requester,
        collection,
        wanted,
        (relationships, target) ->
            relationships.remove(target, wanted.relation(), requester.did(), wanted.actor()));
  }

  @Override
  public void removeRelationships(CollectionVersion collection, DocId docId) {
    CollectionVersion.Policy link = collection.policy();
    StoredPolicy stored = link == null ? null : find(link.id());
    if (link != null && stored != null) {
      new Relationships(store, KEYS, stored, clock)
          .removeGrants(new Target(link.resourceName(), docId.text()));
    }
  }

  private interface Change {
    boolean apply(Relationships relationships, Target target);
  }

  private boolean change(
      String verb,
      Principal requester,
      CollectionVersion collection,
      Relationship wanted,
      Change change) {
    requireAvailable();
    return AccessRequests.change(
        verb,
        requester,
        collection,
        wanted,
        link -> {
          StoredPolicy stored = find(link.id());
          if (stored == null) {
            throw new DefraException(ErrorCode.CORRUPT, "the policy of a collection is not stored");
          }
          return change.apply(
              new Relationships(store, KEYS, stored, clock),
              new Target(link.resourceName(), wanted.docId()));
        });
  }

  @Override
  public void requireAvailable() {
    if (!isAvailable()) {
      throw DocumentAccess.notAvailable();
    }
  }

  private boolean isAvailable() {
    return isOffered || store.get(KEYS.enabled()) != null;
  }
}
