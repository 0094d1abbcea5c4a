/**
 * Compares one table with its nodes. {@link io.defradb.compare.run.Comparison} reads both and waits
 * for changes that are under way, and {@code Judge} decides about each document.
 */
@NullMarked
package io.defradb.compare.run;

import org.jspecify.annotations.NullMarked;
