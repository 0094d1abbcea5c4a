/**
 * Runs the real tasks of the source and Iceberg connectors on a simulated clock, network and
 * broker. The entry points are {@code SourceWorker} and {@code SinkWorker}.
 */
@NullMarked
package io.defradb.simulation.worker;

import org.jspecify.annotations.NullMarked;
