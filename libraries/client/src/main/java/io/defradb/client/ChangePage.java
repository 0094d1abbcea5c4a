package io.defradb.client;

import io.defradb.api.PublicApi;
import java.util.List;

/**
 * One response from a node's change feed: a batch of entries in order, and the position from which
 * the reader continues. It contains complete transactions.
 *
 * @param lastTime time of {@code lastSeq}, which distinguishes it from the same number in another
 *     copy of the node; may be empty
 * @param newestSeq end of the log when the page was read
 * @param bytes size of the response
 */
@PublicApi
public record ChangePage<I>(
    String feedId,
    List<Change<I>> entries,
    long lastSeq,
    String lastTime,
    long newestSeq,
    long bytes) {}
