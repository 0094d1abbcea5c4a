/**
 * A Kafka Streams example that maintains a table mirroring a DefraDB collection. Reads change
 * events and writes one row for each existing document. Every instance answers queries about all of
 * them over HTTP.
 */
@NullMarked
package io.defradb.streams.latest;

import org.jspecify.annotations.NullMarked;
