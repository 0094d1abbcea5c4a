package io.defradb.replication;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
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
    @JsonProperty("Collection") String collection,
    @JsonProperty("DocID") @JsonPropertyDescription("Empty for the collection's own commits")
        String docId,
    @JsonProperty("Here") List<String> here,
    @JsonProperty("There") List<String> there,
    @JsonProperty("Kind") CheckReport.@Nullable Kind kind,
    @JsonProperty("Error")
        @JsonInclude(NON_EMPTY)
        @JsonPropertyDescription(
            "Why a collection was not compared completely, or an explanation of the kind")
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
