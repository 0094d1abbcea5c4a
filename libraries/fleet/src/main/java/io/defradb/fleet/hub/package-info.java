/**
 * The duties of a hub: the fleet's key, invitations, and the registry of devices. Start at {@link
 * io.defradb.fleet.hub.Enrolment}.
 */
@NullMarked
package io.defradb.fleet.hub;

import org.jspecify.annotations.NullMarked;
