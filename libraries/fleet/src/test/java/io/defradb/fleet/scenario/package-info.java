/** Tests what the members of a fleet do together, on a simulated network and clock. */
@NullMarked
package io.defradb.fleet.scenario;

import org.jspecify.annotations.NullMarked;
