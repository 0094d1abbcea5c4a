/**
 * The metrics of a Kafka sink task, available over JMX and, if the Connect worker supports them, as
 * plugin metrics (KIP-877). Entry point: {@link io.defradb.connect.sink.metrics.SinkMetrics}. The
 * package depends on no other package of the sink.
 */
@NullMarked
package io.defradb.connect.sink.metrics;

import org.jspecify.annotations.NullMarked;
