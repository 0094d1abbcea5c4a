package io.defradb.replication;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A document whose newest commits or shown values differ between this node and a peer.
 *
 * @param collection name of its collection
 * @param docId empty for the collection's own commit chain
 * @param here CIDs of the newest commits on this node; empty if it lacks the document
 * @param there CIDs of the newest commits on the peer; empty if it lacks the document
 * @param kind the way in which it differs; {@code null} for an entry about the whole collection
 * @param error why documents of the collection could not be compared, or an explanation of the
 *     kind; otherwise empty
 */
public record DocumentDifference(
    String collection,
    String docId,
    List<String> here,
    List<String> there,
    CheckReport.@Nullable Kind kind,
    String error) {

  /** Creates the entry for a collection that could not be compared, or only in part. */
  public static DocumentDifference ofCollection(String collection, String error) {
    return new DocumentDifference(collection, "", List.of(), List.of(), null, error);
  }

  public DocumentDifference {
    here = List.copyOf(here);
    there = List.copyOf(there);
  }

  /** Returns whether the entry is about a document, or about the collection's own commits. */
  public boolean isDocument() {
    return kind != null;
  }
}
