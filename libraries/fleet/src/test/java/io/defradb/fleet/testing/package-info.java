/** Runs the members of a fleet on a simulated network and clock. */
@NullMarked
package io.defradb.fleet.testing;

import org.jspecify.annotations.NullMarked;
