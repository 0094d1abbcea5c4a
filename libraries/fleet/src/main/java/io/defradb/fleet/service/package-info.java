/** Wires the parts of a fleet member. Start at {@link io.defradb.fleet.service.FleetServices}. */
@NullMarked
package io.defradb.fleet.service;

import org.jspecify.annotations.NullMarked;
