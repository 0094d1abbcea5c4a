package io.defradb.replication.pushlog;

import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A received commit with the blocks that came with it.
 *
 * @param docId {@code null} for a commit of the collection's own chain
 * @param blocks the commit and blocks below it, and no others; they match their CIDs
 */
public record CommitBundle(
    String collectionId, @Nullable DocId docId, Cid cid, Map<Cid, Bytes> blocks) {}
