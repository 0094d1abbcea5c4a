/**
 * Continues a run from a hub through the source, Kafka and the Iceberg connector, and judges the
 * tables. The entry point is {@code Lake}.
 */
@NullMarked
package io.defradb.simulation.lake;

import org.jspecify.annotations.NullMarked;
