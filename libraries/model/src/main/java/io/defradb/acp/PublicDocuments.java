package io.defradb.acp;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;

/**
 * Whether a caller without an identity may create documents of a type with a policy. Such a
 * document has no owner, so everybody can read, update and delete it. It also decides whether the
 * document of a peer that states no rights, such as a Go node, is public or closed. Stored
 * documents are not affected.
 */
public enum PublicDocuments {
  REJECTED,
  ALLOWED;

  public static PublicDocuments allowedIf(boolean isAllowed) {
    return isAllowed ? ALLOWED : REJECTED;
  }

  /** Throws FORBIDDEN if a new document of a principal would be public, and that is rejected. */
  public void checkCreate(Principal principal, CollectionVersion collection) {
    if (this == REJECTED && collection.policy() != null && principal.isAnonymous()) {
      throw new DefraException(
          ErrorCode.FORBIDDEN,
          "the type has a policy, and a document without an owner would be public: create it with an identity (--identity, or a signingKey of the embedded database), or allow public documents (--allow-public-documents, allowPublicDocuments)",
          "Name",
          collection.name());
    }
  }
}
