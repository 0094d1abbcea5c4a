package io.defradb.db.feed;

import java.time.Instant;

/**
 * The registration of a change feed reader on the node, like a replication slot: the node retains
 * the before and after images of the changes that it has not read yet. Images from {@code seq} on
 * are retained until the registration expires.
 */
public record FeedConsumer(String name, long seq, Instant expires) {}
