/**
 * Measures the disk space and write rate of an edge with a retention policy. {@link
 * io.defradb.benchmarks.retention.RetentionBenchmark} runs it.
 */
@NullMarked
package io.defradb.benchmarks.retention;

import org.jspecify.annotations.NullMarked;
