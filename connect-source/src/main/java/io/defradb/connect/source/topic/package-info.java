/**
 * Chooses and validates the names of the Kafka topics that the source connector writes to. Entry
 * point: {@link io.defradb.connect.source.topic.TopicNamingStrategy}, which users may implement.
 * The package performs no I/O.
 */
@NullMarked
package io.defradb.connect.source.topic;

import org.jspecify.annotations.NullMarked;
