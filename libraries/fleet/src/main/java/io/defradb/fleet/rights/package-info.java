/**
 * Decides who is a member, and which data each member may exchange. Start at {@link
 * io.defradb.fleet.rights.FleetSharing}.
 */
@NullMarked
package io.defradb.fleet.rights;

import org.jspecify.annotations.NullMarked;
