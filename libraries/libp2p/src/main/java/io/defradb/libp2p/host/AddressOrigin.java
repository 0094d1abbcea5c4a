package io.defradb.libp2p.host;

import io.defradb.api.PublicApi;

/**
 * The source of an external address that a libp2p host announces: observed by other peers, or
 * provided by a circuit relay.
 */
@PublicApi
public enum AddressOrigin {
  /** Peers see this host at the address and can dial it there. */
  OBSERVED,
  /** A relay forwards connections. */
  RELAYED,
  /** The router forwards a port at the request of this host. */
  MAPPED
}
