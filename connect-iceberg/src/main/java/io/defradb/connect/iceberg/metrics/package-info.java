/**
 * Publishes the metrics of a task of the Iceberg connector. The entry point is {@link
 * io.defradb.connect.iceberg.metrics.IcebergMetrics}.
 */
@NullMarked
package io.defradb.connect.iceberg.metrics;

import org.jspecify.annotations.NullMarked;
