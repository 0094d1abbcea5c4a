package io.defradb.db.feed;

import java.time.Instant;

/**
 * A named, registered reader of the change feed, for which the node retains the before and after
 * images of documents that it has not read yet. Images from {@code seq} on are retained until the
 * registration expires.
 */
public record FeedConsumer(String name, long seq, Instant expires) {}
