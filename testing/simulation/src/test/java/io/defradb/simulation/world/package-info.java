/**
 * The nodes of one simulated run, and the record of all writes. The entry point is {@code World}.
 */
@NullMarked
package io.defradb.simulation.world;

import org.jspecify.annotations.NullMarked;
