package io.defradb.libp2p.transport;

import io.defradb.libp2p.address.AddressReach;
import io.defradb.multiformats.Bytes;

/**
 * Sends and receives the datagrams of an IP multicast group in the local networks, for mDNS peer
 * discovery. Thread-safe.
 */
public interface MulticastGroup extends AutoCloseable {
  /** Receives the datagrams of all members, which may include this one. */
  interface Receiver {
    /** Called on any event loop, with the reach of the sender's address. */
    void received(AddressReach sender, Bytes datagram);
  }

  /** Sets the receiver. Datagrams that arrive without one are dropped. */
  void receive(Receiver receiver);

  /**
   * Sets a callback for changes of the local networks or of this machine's addresses in them. It
   * runs on any event loop, when the group has been joined there.
   */
  default void onNetworksChanged(Runnable listener) {}

  /** Sends a datagram in every local network. It may be lost, also silently. */
  void send(Bytes datagram);

  @Override
  void close();
}
