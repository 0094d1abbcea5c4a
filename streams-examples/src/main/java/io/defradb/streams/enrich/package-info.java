/**
 * A Kafka Streams example that enriches DefraDB documents with data from another system's topic,
 * and writes them back through the sink connector. Later changes in the other system update the
 * documents, too.
 */
@NullMarked
package io.defradb.streams.enrich;

import org.jspecify.annotations.NullMarked;
