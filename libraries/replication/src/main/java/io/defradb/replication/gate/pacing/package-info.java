/**
 * Applies the priorities and rate limits of {@link io.defradb.replication.FlowSettings#pacing}. The
 * entry point is {@link FlowPacer}.
 */
@NullMarked
package io.defradb.replication.gate.pacing;

import org.jspecify.annotations.NullMarked;
