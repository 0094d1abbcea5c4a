package io.defradb.libp2p.protocol.kad;

import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * The configuration of one libp2p Kademlia DHT: protocol ID, client or server mode, address
 * filters, bucket size, concurrency and timeouts.
 *
 * @param protocol its protocol ID
 * @param isServer whether this host serves requests; a client must not announce the protocol
 * @param isUsable which addresses received from peers are accepted
 * @param isMember a peer needs an address that matches this to be added to the routing table
 * @param bucketMax k: maximum number of peers in a bucket, a response and a lookup result
 * @param concurrency alpha: peers that a lookup asks concurrently
 * @param requestLimit timeout of one request, including the dial
 * @param lookupsMax concurrent lookups; further ones fail
 */
public record KadSettings(
    String protocol,
    boolean isServer,
    Predicate<Multiaddr> isUsable,
    Predicate<Multiaddr> isMember,
    int bucketMax,
    int concurrency,
    Duration refreshInterval,
    Duration requestLimit,
    int lookupsMax) {

  /** Returns the settings of the local network, which accepts all but loopback addresses. */
  public static KadSettings lan() {
    return of(
        "/ipfs/lan/kad/1.0.0",
        true,
        address -> address.reach() != AddressReach.LOOPBACK,
        address -> true);
  }

  /**
   * Returns the settings of the public network, in which this host is a client and accepts public
   * addresses only.
   */
  public static KadSettings wan() {
    Predicate<Multiaddr> isPublic = address -> address.reach() == AddressReach.PUBLIC;
    return of("/ipfs/kad/1.0.0", false, isPublic, isPublic);
  }

  /** Returns these settings with another filter for received addresses. */
  public KadSettings withUsable(Predicate<Multiaddr> isUsable) {
    return of(protocol, isServer, isUsable, isMember);
  }

  private static KadSettings of(
      String protocol,
      boolean isServer,
      Predicate<Multiaddr> isUsable,
      Predicate<Multiaddr> isMember) {
    return new KadSettings(
        protocol,
        isServer,
        isUsable,
        isMember,
        20,
        10,
        Duration.ofMinutes(10),
        Duration.ofSeconds(10),
        64);
  }
}
