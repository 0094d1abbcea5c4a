/**
 * JMH benchmarks of the database's hot paths, such as document writes, reads and batch ingestion.
 * Not part of the distribution.
 */
@NullMarked
package io.defradb.benchmarks;

import org.jspecify.annotations.NullMarked;
