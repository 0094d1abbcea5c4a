package io.defradb.acp;

import io.defradb.acp.DocumentAccess.Permission;
import io.defradb.acp.DocumentAccess.Relationship;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;

/** A document created by Ann, in a collection with the policy that a test checks. */
final class AnnsBook {
  static final Principal ANN = new Principal("did:key:ann");
  static final Principal BOB = new Principal("did:key:bob");
  private static final DocId BOOK = new DocId("bae-f841e561-231b-5d61-8c2e-8e101589c6fa");

  private final DocumentAccess access = AccessInMemory.begin();
  private final CollectionVersion books;

  /** Creates the document. {@code policy} must have a resource {@code book}. */
  AnnsBook(String policy) {
    books = TestCollections.withPolicy(access.addPolicy(ANN, policy), "book");
    access.registerCreated(ANN, books, BOOK);
  }

  void relateBob(String relation) {
    access.addRelationship(ANN, books, new Relationship(BOOK.text(), relation, BOB.did()));
  }

  boolean isAllowed(Principal principal, Permission permission) {
    return access.isAllowed(principal, permission, books, BOOK);
  }
}
