/**
 * Applies the priorities and rate limits of {@link io.defradb.replication.Sharing#pacing}. The
 * entry point is {@link FlowPacer}.
 */
@NullMarked
package io.defradb.replication.pacing;

import org.jspecify.annotations.NullMarked;
