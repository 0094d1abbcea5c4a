/**
 * The change feed: reads the node's change log from any position, streams snapshots of all
 * documents, and registers consumers. It also stores the feed ID that makes sequence numbers
 * meaningful ({@code docs/reference/changes.md}). The entry point is {@link
 * io.defradb.db.feed.Feed}. This package must not know HTTP.
 */
@NullMarked
package io.defradb.db.feed;

import org.jspecify.annotations.NullMarked;
