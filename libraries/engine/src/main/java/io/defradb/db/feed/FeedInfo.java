package io.defradb.db.feed;

import java.time.Instant;

/**
 * The ID of a node's change feed and the range of sequence numbers that can be read from it.
 * Entries are available from {@code oldestSeq} to {@code newestSeq}, with images from {@code
 * oldestImageSeq} on.
 */
public record FeedInfo(
    String feedId, long oldestSeq, long newestSeq, long oldestImageSeq, Instant time) {}
