/**
 * Makes an embedded database a device of a fleet. The entry point is {@link
 * io.defradb.fleet.embedded.EmbeddedFleetProvider}.
 */
@NullMarked
package io.defradb.fleet.embedded;

import org.jspecify.annotations.NullMarked;
