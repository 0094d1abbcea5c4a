/**
 * Benchmarks of the Kafka sink and source connectors, run against the same servers as the
 * quickstart. They use only the servers' network interfaces.
 */
@NullMarked
package io.defradb.benchmarks.connectors;

import org.jspecify.annotations.NullMarked;
