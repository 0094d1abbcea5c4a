/**
 * Implements GraphQL {@code @explain} requests with the plan nodes, names and execution counts of
 * DefraDB v0.19. {@link io.defradb.v019.explain.Explainer} is the entry point. Each top-level field
 * becomes a tree of {@code Step}s, which describe themselves; in {@code execute} mode they also run
 * and count. They must not be used for normal requests: they are built to be explained, not to be
 * fast.
 */
@NullMarked
package io.defradb.v019.explain;

import org.jspecify.annotations.NullMarked;
