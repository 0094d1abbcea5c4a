/**
 * The data links of a fleet's member: it pushes its changes to a hub, follows the hub's changes,
 * and fails over to the next hub. The entry point is {@link io.defradb.fleet.flow.Flows}.
 */
@NullMarked
package io.defradb.fleet.flow;

import org.jspecify.annotations.NullMarked;
