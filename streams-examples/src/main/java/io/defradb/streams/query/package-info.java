/**
 * Interactive queries over HTTP on the state stores of a Kafka Streams example, served by any of
 * its instances. The entry point is {@code QueryServerOptions}. Independent of the examples.
 */
@NullMarked
package io.defradb.streams.query;

import org.jspecify.annotations.NullMarked;
