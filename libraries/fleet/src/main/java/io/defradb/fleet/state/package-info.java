/**
 * The records of its fleet that a member holds, verifies and stores. Start at {@link
 * io.defradb.fleet.state.FleetRecords}.
 */
@NullMarked
package io.defradb.fleet.state;

import org.jspecify.annotations.NullMarked;
