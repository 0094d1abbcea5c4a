/**
 * Compares the nodes' data and statuses with the record of all writes. The entry point is {@code
 * Judge}.
 */
@NullMarked
package io.defradb.simulation.judge;

import org.jspecify.annotations.NullMarked;
