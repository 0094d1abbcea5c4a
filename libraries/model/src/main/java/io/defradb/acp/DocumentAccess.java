package io.defradb.acp;

import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.rule.PolicyCheck;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a caller may read, update or delete a document, and manages access policies and
 * relationships, within one database transaction. Collections without a policy are open to
 * everyone, and so are documents that an anonymous principal created. For one thread.
 */
public interface DocumentAccess extends PolicyCheck {
  /** The operations on a document. {@code UPDATE} and {@code DELETE} include {@code READ}. */
  enum Permission {
    READ,
    UPDATE,
    DELETE
  }

  /**
   * A relation to grant to, or revoke from, an actor.
   *
   * @param docId as given, any text
   * @param actor a DID, or {@code *} for everyone
   */
  record Relationship(String docId, String relation, String actor) {}

  boolean isAllowed(
      Principal principal, Permission permission, CollectionVersion collection, DocId docId);

  /** Returns whether a principal has a named permission of the resource on an owned document. */
  default boolean hasPermission(
      Principal principal, String permission, CollectionVersion collection, DocId docId) {
    return false;
  }

  /**
   * Returns the DID of a document's owner; {@code null} = none, the document is open to everyone.
   */
  @Nullable String owner(CollectionVersion collection, DocId docId);

  /**
   * Registers a new document. If the collection has a policy, a principal with an identity becomes
   * its owner. Throws FORBIDDEN for any other principal, unless {@link PublicDocuments} are
   * allowed.
   */
  void registerCreated(Principal principal, CollectionVersion collection, DocId docId);

  /** Returns whether a new document of a collection with a policy may be without an owner. */
  default PublicDocuments publicDocuments() {
    return PublicDocuments.REJECTED;
  }

  /**
   * Adds a policy, in YAML or JSON.
   *
   * @return its ID
   * @throws DefraException INVALID_ARGUMENT; commit nevertheless, since a policy number may have
   *     been used up
   */
  String addPolicy(Principal creator, String text);

  /**
   * Adds a policy under the ID that it has on another node, where the ID depends on the policy's
   * number. It may be called again if this node already has the policy.
   *
   * @param id lower hex
   * @throws DefraException INVALID_ARGUMENT, also if the ID belongs to another text, or another
   *     policy of this node has its number
   */
  void takeOverPolicy(Principal creator, String text, String id);

  /** Returns whether a service outside the node decides, so that peers exchange no rights. */
  default boolean isExternal() {
    return false;
  }

  /**
   * Returns the texts of policies by their IDs, in the order in which they were added. Policies
   * that this node does not store are left out.
   */
  default Map<String, String> policyTexts(Set<String> ids) {
    return Map.of();
  }

  /** Throws UNSUPPORTED on a node without document access control. */
  void requireAvailable();

  /**
   * Grants an actor a relation to a document.
   *
   * @return whether the actor had it already
   * @throws DefraException FORBIDDEN, INVALID_ARGUMENT
   */
  boolean addRelationship(
      Principal requester, CollectionVersion collection, Relationship relationship);

  /**
   * Revokes an actor's relation to a document.
   *
   * @return whether the actor had it
   * @throws DefraException FORBIDDEN, INVALID_ARGUMENT
   */
  boolean removeRelationship(
      Principal requester, CollectionVersion collection, Relationship relationship);

  /**
   * Revokes the grants on a document whose collection is dropped. The owner and the bans stay,
   * because the log keeps the document's values.
   */
  default void removeRelationships(CollectionVersion collection, DocId docId) {}

  /** Grants every permission; used on a node without document access control. */
  DocumentAccess OPEN =
      new DocumentAccess() {
        @Override
        public boolean isAllowed(
            Principal principal, Permission permission, CollectionVersion collection, DocId docId) {
          return true;
        }

        @Override
        public @Nullable String owner(CollectionVersion collection, DocId docId) {
          return null;
        }

        @Override
        public void registerCreated(
            Principal principal, CollectionVersion collection, DocId docId) {}

        @Override
        public void check(String policyId, String resourceName) {
          PolicyCheck.NONE.check(policyId, resourceName);
        }

        @Override
        public void requireAvailable() {
          throw notAvailable();
        }

        @Override
        public String addPolicy(Principal creator, String text) {
          throw notAvailable();
        }

        @Override
        public void takeOverPolicy(Principal creator, String text, String id) {
          throw notAvailable();
        }

        @Override
        public boolean addRelationship(
            Principal requester, CollectionVersion collection, Relationship relationship) {
          throw notAvailable();
        }

        @Override
        public boolean removeRelationship(
            Principal requester, CollectionVersion collection, Relationship relationship) {
          throw notAvailable();
        }
      };

  /** Returns the error for changes on a node without access control. */
  static DefraException notAvailable() {
    return new DefraException(
        ErrorCode.UNSUPPORTED, "operation requires ACP, but ACP not available");
  }
}
