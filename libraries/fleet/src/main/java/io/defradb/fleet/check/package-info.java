/**
 * Compares what the members of a fleet hold. The entry point is {@link CheckRun}, which has each
 * member check its flows against a hub.
 */
@NullMarked
package io.defradb.fleet.check;

import org.jspecify.annotations.NullMarked;
