/**
 * Stops a Kafka Streams example when its topic has lost records, and holds the operator's decisions
 * about such accidents in {@link io.defradb.streams.guard.Safeguards}.
 */
@NullMarked
package io.defradb.streams.guard;

import org.jspecify.annotations.NullMarked;
