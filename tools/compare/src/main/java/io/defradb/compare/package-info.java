/**
 * The command {@code defradb-compare}. {@link io.defradb.compare.CompareCommand} reads the
 * configurations of the connectors, compares each collection with its table, and reports the
 * results as text, JSON or metrics.
 */
@NullMarked
package io.defradb.compare;

import org.jspecify.annotations.NullMarked;
