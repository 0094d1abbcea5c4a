package io.defradb.db.feed;

import io.defradb.acp.DocumentAccess;
import io.defradb.acp.Principal;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.Set;

/** Denies everyone access to some documents. */
record HiddenDocuments(Set<String> docIds) implements DocumentAccess {
  @Override
  public boolean isAllowed(
      Principal principal, Permission permission, CollectionVersion collection, DocId docId) {
    return !docIds.contains(docId.text());
  }

  @Override
  public String owner(CollectionVersion collection, DocId docId) {
    throw new AssertionError("the feed asks for no owner");
  }

  @Override
  public void registerCreated(Principal principal, CollectionVersion collection, DocId docId) {
    throw new AssertionError("the feed creates nothing");
  }

  @Override
  public void check(String policyId, String resourceName) {
    throw new AssertionError("the feed links nothing");
  }

  @Override
  public void requireAvailable() {}

  @Override
  public String addPolicy(Principal creator, String text) {
    throw new AssertionError("the feed adds no policy");
  }

  @Override
  public void takeOverPolicy(Principal creator, String text, String id) {
    throw new AssertionError("the feed adds no policy");
  }

  @Override
  public boolean addRelationship(
      Principal requester, CollectionVersion collection, Relationship relationship) {
    throw new AssertionError("the feed grants nothing");
  }

  @Override
  public boolean removeRelationship(
      Principal requester, CollectionVersion collection, Relationship relationship) {
    throw new AssertionError("the feed revokes nothing");
  }
}
