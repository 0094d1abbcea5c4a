/**
 * Starts and stops the Kafka Streams examples: shared command line options, the Streams settings
 * derived from them, and a graceful shutdown. Independent of the examples.
 */
@NullMarked
package io.defradb.streams.run;

import org.jspecify.annotations.NullMarked;
