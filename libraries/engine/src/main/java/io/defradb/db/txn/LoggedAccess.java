package io.defradb.db.txn;

import io.defradb.acp.CollectionRights;
import io.defradb.acp.DocumentAccess;
import io.defradb.acp.Principal;
import io.defradb.acp.PublicDocuments;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Wraps document access control to log each new permission grant in the node's change log, so that
 * the change feed delivers the document to the newly authorized reader. The reader receives it in
 * its current state. Every change of a relationship is reported, so that it reaches open
 * transactions. The roles of a principal are checked before the policy.
 *
 * @param log receives each grant and revocation
 * @param changed called when a relationship is added or removed
 */
record LoggedAccess(DocumentAccess access, Log log, Runnable changed) implements DocumentAccess {
  /** Writes entries to the change log. */
  interface Log {
    /** {@code isChanged} is false after the revocation of a relationship that did not exist. */
    void note(CollectionVersion collection, Relationship relationship, boolean isChanged);
  }

  /** Wraps a service outside the node, which logs the changes of relationships itself. */
  static LoggedAccess external(DocumentAccess access) {
    return new LoggedAccess(access, (collection, relationship, isChanged) -> {}, () -> {});
  }

  @Override
  public boolean isExternal() {
    return access.isExternal();
  }

  @Override
  public boolean isAllowed(
      Principal principal, Permission permission, CollectionVersion collection, DocId docId) {
    CollectionRights rights = principal.rights();
    return rights.mayRead(collection.name())
        && (permission == Permission.READ || rights.mayWrite(collection.name()))
        && access.isAllowed(principal, permission, collection, docId);
  }

  @Override
  public @Nullable String owner(CollectionVersion collection, DocId docId) {
    return access.owner(collection, docId);
  }

  @Override
  public void registerCreated(Principal principal, CollectionVersion collection, DocId docId) {
    access.registerCreated(principal, collection, docId);
  }

  @Override
  public void check(String policyId, String resourceName) {
    access.check(policyId, resourceName);
  }

  @Override
  public void requireAvailable() {
    access.requireAvailable();
  }

  @Override
  public PublicDocuments publicDocuments() {
    return access.publicDocuments();
  }

  @Override
  public String addPolicy(Principal creator, String text) {
    return access.addPolicy(creator, text);
  }

  @Override
  public Map<String, String> policyTexts(Set<String> ids) {
    return access.policyTexts(ids);
  }

  @Override
  public void takeOverPolicy(Principal creator, String text, String id) {
    access.takeOverPolicy(creator, text, id);
  }

  @Override
  public boolean addRelationship(
      Principal requester, CollectionVersion collection, Relationship relationship) {
    requester.rights().requireWrite(collection.name());
    boolean hasExisted = access.addRelationship(requester, collection, relationship);
    if (!hasExisted) {
      changed.run();
      log.note(collection, relationship, true);
    }
    return hasExisted;
  }

  @Override
  public boolean removeRelationship(
      Principal requester, CollectionVersion collection, Relationship relationship) {
    requester.rights().requireWrite(collection.name());
    changed.run();
    boolean hasExisted = access.removeRelationship(requester, collection, relationship);
    log.note(collection, relationship, hasExisted);
    return hasExisted;
  }

  @Override
  public void removeRelationships(CollectionVersion collection, DocId docId) {
    changed.run();
    access.removeRelationships(collection, docId);
  }

  @Override
  public boolean hasPermission(
      Principal principal, String permission, CollectionVersion collection, DocId docId) {
    return access.hasPermission(principal, permission, collection, docId);
  }

  @Override
  public void checkPermission(String policyId, String resourceName, String permission) {
    access.checkPermission(policyId, resourceName, permission);
  }
}
