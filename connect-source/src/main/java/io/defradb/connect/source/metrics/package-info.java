/**
 * The metrics of a Kafka source task, available over JMX with the attribute names of Debezium's
 * connectors and, if the Connect worker supports them, as plugin metrics (KIP-877). Entry point:
 * {@link io.defradb.connect.source.metrics.SourceMetrics}.
 */
@NullMarked
package io.defradb.connect.source.metrics;

import org.jspecify.annotations.NullMarked;
