/**
 * Reproduces the behaviour of queries and mutations in DefraDB v0.19 where it differs from the
 * query engine's defaults. {@link io.defradb.v019.query.ReferenceSemantics} is the entry point; the
 * planner calls it.
 */
@NullMarked
package io.defradb.v019.query;

import org.jspecify.annotations.NullMarked;
