/**
 * Parses the DefraDB source connector's change events, and builds tables from them, for the Kafka
 * Streams examples. It reads the documented record format: JSON keys and envelopes without schemas.
 * Independent of the source connector's code.
 */
@NullMarked
package io.defradb.streams.events;

import org.jspecify.annotations.NullMarked;
