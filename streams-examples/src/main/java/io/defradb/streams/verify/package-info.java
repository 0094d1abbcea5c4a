/**
 * A Kafka Streams example that verifies the DefraDB commits in a topic while reading it. Recomputes
 * every CID, link and signature, and writes an alarm for forged or missing commits and for
 * documents that reappear after their delete.
 */
@NullMarked
package io.defradb.streams.verify;

import org.jspecify.annotations.NullMarked;
