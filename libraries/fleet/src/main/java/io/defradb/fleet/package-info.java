/**
 * Fleets: groups of nodes that admit only their members, follow one signed description, and report
 * to their hubs. The entry point is {@link io.defradb.fleet.Fleet}. Must not depend on HTTP.
 */
@NullMarked
package io.defradb.fleet;

import org.jspecify.annotations.NullMarked;
