package io.defradb.sourcehub;

import io.defradb.acp.AccessRequests;
import io.defradb.acp.Principal;
import io.defradb.acp.PublicDocuments;
import io.defradb.acp.policy.ResourceInterface;
import io.defradb.db.ExternalAccess;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import io.defradb.sourcehub.chain.ChainConnection;
import io.defradb.sourcehub.wire.Acp;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks and changes the rights of documents within one transaction, by asking the chain. Policies
 * and relationships change at once, and stay if the transaction is discarded. For one thread.
 */
final class ChainSession implements ExternalAccess.Session {
  private final Chain chain;
  private final Transaction transaction;
  private final PublicDocuments publicDocuments;
  private final Runnable changed;
  private final Owners owners;
  private final NewDocuments created;

  /** Creates the session; {@code changed} runs after the chain has changed a relationship. */
  ChainSession(
      Chain chain, Transaction transaction, PublicDocuments publicDocuments, Runnable changed) {
    this.chain = chain;
    this.transaction = transaction;
    this.publicDocuments = publicDocuments;
    this.changed = changed;
    this.owners = new Owners(chain, transaction);
    this.created = new NewDocuments(chain, transaction);
  }

  @Override
  public boolean isAllowed(
      Principal principal, Permission permission, CollectionVersion collection, DocId docId) {
    if (collection.policy() == null || principal.isTrusted()) {
      return true;
    }
    List<String> names =
        permission == Permission.READ
            ? AccessRequests.REQUIRED
            : List.of(permission.name().toLowerCase(Locale.ROOT));
    return hasAny(principal, names, collection, docId).orElse(true);
  }

  @Override
  public boolean hasPermission(
      Principal principal, String permission, CollectionVersion collection, DocId docId) {
    return collection.policy() != null
        && hasAny(principal, List.of(permission), collection, docId).orElse(false);
  }

  /** Returns whether a principal has one of the permissions; empty if the document is public. */
  private Optional<Boolean> hasAny(
      Principal principal, List<String> permissions, CollectionVersion collection, DocId docId) {
    ResourceId resource = resource(collection);
    String creator = created.creator(resource, docId);
    if (creator != null) {
      return Optional.of(creator.equals(principal.did()));
    }
    ResourceView view = owners.find(resource, collection, docId);
    if (view == null) {
      return Optional.empty();
    }
    // A peer does not repeat a rejected commit, so a cached denial must not reject a write.
    boolean isRechecked = !transaction.isReadOnly() && !principal.isAnonymous();
    return Optional.of(
        grants(view, permissions, principal, docId)
            || (isRechecked && grants(owners.recent(resource), permissions, principal, docId)));
  }

  private boolean grants(
      ResourceView view, List<String> permissions, Principal principal, DocId docId) {
    String objectId = chain.objectId(docId);
    return permissions.stream()
        .anyMatch(name -> view.isGranted(objectId, name, principal.did(), transaction::waiting));
  }

  @Override
  public @Nullable String owner(CollectionVersion collection, DocId docId) {
    if (collection.policy() == null) {
      return null;
    }
    ResourceId resource = resource(collection);
    String creator = created.creator(resource, docId);
    ResourceView view = creator == null ? owners.find(resource, collection, docId) : null;
    return view == null
        ? creator
        : Objects.requireNonNull(view.find(chain.objectId(docId))).owner();
  }

  @Override
  public void registerCreated(Principal principal, CollectionVersion collection, DocId docId) {
    publicDocuments.checkCreate(principal, collection);
    CollectionVersion.Policy link = collection.policy();
    if (link == null || principal.isAnonymous()) {
      return;
    }
    ResourceId resource = ResourceId.of(link);
    try {
      String owner = owner(collection, docId);
      if (owner != null && !owner.equals(principal.did())) {
        throw NewDocuments.alreadyRegistered(resource, docId);
      }
      if (owner == null) {
        created.add(resource, collection, docId, principal);
      }
    } catch (DefraException failure) {
      throw AccessRequests.registrationFailed(link, principal, docId, failure);
    }
  }

  @Override
  public void beforeCommit() {
    created.register();
  }

  @Override
  public String addPolicy(Principal creator, String text) {
    AccessRequests.requirePolicy(creator, text);
    try {
      return chain.commands().createPolicy(text, transaction::waiting);
    } catch (DefraException failure) {
      throw AccessRequests.policyFailed(creator, failure);
    }
  }

  @Override
  public void takeOverPolicy(Principal creator, String text, String id) {
    if (policy(id).isEmpty()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "SourceHub lacks the policy, and assigns the IDs of new ones itself",
          "PolicyID",
          id);
    }
  }

  @Override
  public void check(String policyId, String resourceName) {
    AccessRequests.requireLink(policyId, resourceName);
    ResourceInterface resource = resourceInterface(policyId, resourceName);
    AccessRequests.REQUIRED.forEach(
        chain.profile().hasImplicitOwner() ? resource::require : resource::requireOwner);
  }

  @Override
  public void checkPermission(String policyId, String resourceName, String permission) {
    resourceInterface(policyId, resourceName).require(permission);
  }

  private ResourceInterface resourceInterface(String policyId, String resourceName) {
    Acp.Policy policy = policy(policyId).orElseThrow(() -> AccessRequests.unknownPolicy(policyId));
    return new ResourceInterface(
        policyId, resourceName, new ResourceId(policyId, resourceName).permissionsIn(policy));
  }

  private Optional<Acp.Policy> policy(String id) {
    transaction.waiting();
    return chain.queries().policy(id, ChainConnection.NEWEST);
  }

  @Override
  public void requireAvailable() {}

  @Override
  public boolean addRelationship(
      Principal requester, CollectionVersion collection, Relationship wanted) {
    return AccessRequests.change(
        "add",
        requester,
        collection,
        wanted,
        link -> relate(true, requester, ResourceId.of(link), wanted));
  }

  @Override
  public boolean removeRelationship(
      Principal requester, CollectionVersion collection, Relationship wanted) {
    return AccessRequests.change(
        "delete",
        requester,
        collection,
        wanted,
        link -> relate(false, requester, ResourceId.of(link), wanted));
  }

  private boolean relate(
      boolean isGranted, Principal requester, ResourceId resource, Relationship wanted) {
    String token = chain.commands().chainToken(requester.token(), requester.did());
    var docId = new DocId(wanted.docId());
    if (created.creator(resource, docId) != null) {
      created.register();
    }
    Acp.Subject.Builder subject =
        wanted.actor().equals("*")
            ? Acp.Subject.newBuilder().setAllActors(Acp.Empty.getDefaultInstance())
            : Acp.Subject.newBuilder().setActor(Acp.Actor.newBuilder().setId(wanted.actor()));
    var relationship =
        Acp.Relationship.newBuilder()
            .setObject(resource.object(chain.objectId(docId)))
            .setRelation(wanted.relation())
            .setSubject(subject)
            .build();
    boolean hasExisted =
        chain
            .commands()
            .relate(isGranted, resource.policyId(), relationship, token, transaction::waiting);
    changed.run();
    return hasExisted;
  }

  private static ResourceId resource(CollectionVersion collection) {
    return ResourceId.of(Objects.requireNonNull(collection.policy()));
  }
}
