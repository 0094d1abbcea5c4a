package io.defradb.fleet.flow;

import io.defradb.libp2p.host.Connection;

/**
 * The progress of the exchange over a connection to a hub.
 *
 * @param completedRound the member has all that the hub had when {@link Flows#requestRound}
 *     returned this number, and all that the hub lacks is in the backlog; 0 = none, or the link has
 *     a problem
 */
public record HubLink(Connection connection, long completedRound) {}
