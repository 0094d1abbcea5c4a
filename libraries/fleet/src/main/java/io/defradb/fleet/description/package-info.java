/**
 * The description of a fleet: its hubs, rights and flows. Start at {@link
 * io.defradb.fleet.description.Description}.
 */
@NullMarked
package io.defradb.fleet.description;

import org.jspecify.annotations.NullMarked;
