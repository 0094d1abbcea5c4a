package io.defradb.db.retention.keeper;

import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import java.util.List;

/**
 * A state of a document that a node wants to forget.
 *
 * @param isCut whether the node keeps the document, and removes only commits below these heads
 */
public record Claim(DocId docId, List<Cid> heads, boolean isCut) {}
