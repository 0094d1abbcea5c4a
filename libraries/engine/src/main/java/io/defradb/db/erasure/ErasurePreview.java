package io.defradb.db.erasure;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.defradb.document.DocId;
import java.util.List;

/**
 * The documents that an erasure would remove.
 *
 * @param docIds all selected documents
 * @param deleted the number of selected documents that are deleted, and still have their history
 * @param unknown the selected documents of which this node has no trace
 * @param warnings the copies that the erasure would miss
 */
public record ErasurePreview(
    @JsonProperty("docIDs") List<DocId> docIds,
    int deleted,
    List<DocId> unknown,
    List<String> warnings) {}
