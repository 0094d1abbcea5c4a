package io.defradb.acp.field;

import io.defradb.acp.DocumentAccess;
import io.defradb.acp.Principal;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.FieldPolicy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks one caller's permissions for fields within a transaction. The permissions for the document
 * are checked separately.
 *
 * <p>A document without an owner can be the copy of a protected document whose rights this node
 * does not know. Its protected fields are therefore reserved to the node's own identity.
 *
 * @param nodeDid the identity that signs this node's commits; {@code null} if there is none
 */
public record FieldAccess(DocumentAccess access, Principal principal, @Nullable String nodeDid) {
  /** Returns whether the caller may read a field. */
  public boolean mayRead(CollectionVersion collection, DocId docId, String field) {
    FieldPolicy policy = collection.fieldPolicies().get(field);
    return policy == null || !policy.isSecret() || hasAny(policy.permissions(), collection, docId);
  }

  /** Returns whether the caller may update a field. */
  public boolean mayUpdate(CollectionVersion collection, DocId docId, String field) {
    FieldPolicy policy = collection.fieldPolicies().get(field);
    return policy == null || hasAny(List.of(policy.update()), collection, docId);
  }

  /** Returns the names of the fields that the caller may not read. */
  public Set<String> hidden(CollectionVersion collection, DocId docId) {
    if (collection.fieldPolicies().isEmpty()) {
      return Set.of();
    }
    Set<String> hidden = new HashSet<>();
    Map<FieldPolicy, Boolean> decided = new HashMap<>();
    collection
        .fieldPolicies()
        .forEach((field, policy) -> {
          if (!decided.computeIfAbsent(policy, same -> mayRead(collection, docId, field))) {
            hidden.add(field);
          }
        });
    return hidden;
  }

  /** Throws FORBIDDEN unless the caller may update a field. */
  public void requireUpdate(CollectionVersion collection, DocId docId, String field) {
    FieldPolicy policy = collection.fieldPolicies().get(field);
    if (policy != null && !mayUpdate(collection, docId, field)) {
      DefraException error =
          new DefraException(
                  ErrorCode.FORBIDDEN,
                  "not authorized to update the field",
                  "Field",
                  field,
                  "Permission",
                  policy.update())
              .with("DocID", docId);
      throw access.owner(collection, docId) == null
          ? error.with(
              "Reason", "the document has no owner on this node, so only the node's identity may")
          : error;
    }
  }

  /** Returns the permissions that other nodes attribute to this node's commits. */
  public FieldAccess ofNode() {
    return new FieldAccess(
        access, nodeDid == null ? Principal.ANONYMOUS : new Principal(nodeDid), nodeDid);
  }

  private boolean hasAny(List<String> permissions, CollectionVersion collection, DocId docId) {
    if (principal.isTrusted()) {
      return true;
    }
    return access.owner(collection, docId) == null
        ? principal.did().equals(nodeDid)
        : permissions.stream()
            .anyMatch(name -> access.hasPermission(principal, name, collection, docId));
  }
}
