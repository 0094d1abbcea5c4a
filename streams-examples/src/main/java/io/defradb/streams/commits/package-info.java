/**
 * Parses the raw commits that the DefraDB source connector writes with {@code
 * output.format=commit}, for the Kafka Streams examples. Records are JSON with or without schemas,
 * with blocks in base64. Independent of the connector's code.
 */
@NullMarked
package io.defradb.streams.commits;

import org.jspecify.annotations.NullMarked;
