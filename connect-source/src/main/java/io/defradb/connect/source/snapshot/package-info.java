/**
 * The Kafka source's initial and incremental snapshots, which publish a collection's existing
 * documents as of a change feed position. They can be resumed, and precede streaming.
 */
@NullMarked
package io.defradb.connect.source.snapshot;

import org.jspecify.annotations.NullMarked;
