package io.defradb.replication;

import java.util.List;

/**
 * A document whose newest commits or shown values differ between this node and a peer.
 *
 * @param collection name of its collection
 * @param docId empty for the collection's own commit chain
 * @param here CIDs of the newest commits on this node; empty if it lacks the document
 * @param there CIDs of the newest commits on the peer; empty if it lacks the document
 * @param error why no document of the collection could be compared, or why a node does not show a
 *     value of the document; otherwise empty
 */
public record DocumentDifference(
    String collection, String docId, List<String> here, List<String> there, String error) {
  public DocumentDifference(
      String collection, String docId, List<String> here, List<String> there) {
    this(collection, docId, here, there, "");
  }

  /** Creates the entry for a collection that could not be compared. */
  public static DocumentDifference ofCollection(String collection, String error) {
    return new DocumentDifference(collection, "", List.of(), List.of(), error);
  }

  public DocumentDifference {
    here = List.copyOf(here);
    there = List.copyOf(there);
  }
}
