package io.defradb.replication.service;

import io.defradb.libp2p.PeerReach;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.portmap.PortMapping;
import io.defradb.libp2p.protocol.autonat.Reachability;
import io.defradb.libp2p.protocol.relay.RelayReservations.RelayState;
import io.defradb.replication.NetworkReach;
import io.defradb.replication.NetworkReach.OpenConnection;
import io.defradb.replication.NetworkReach.Relay;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the connectivity report for users: whether peers can dial this node directly or through
 * relays, and what to do if they cannot.
 */
final class ReachReport {
  private ReachReport() {}

  /**
   * Describes the present state.
   *
   * @param listening the addresses on which the node listens
   * @param mapping {@code null} = port mapping is off
   */
  static NetworkReach of(
      PeerReach reach, List<Multiaddr> listening, PortMapping.@Nullable State mapping) {
    List<Relay> relays =
        reach.relays().stream()
            .map(relay ->
                new Relay(
                    relay.relay().toString(),
                    relay.addresses().stream().map(Multiaddr::toString).toList(),
                    relay.error()))
            .toList();
    return new NetworkReach(
        switch (reach.reachability()) {
          case REACHABLE -> true;
          case UNREACHABLE -> false;
          case UNKNOWN -> null;
        },
        relays,
        reach.connections().stream().map(ReachReport::describe).toList(),
        notes(reach, listening, mapping));
  }

  private static OpenConnection describe(Connection connection) {
    return new OpenConnection(
        connection.remotePeer().toString(),
        connection.remoteAddress().toString(),
        connection.remoteAddress().isRelayed(),
        connection.isLimited(),
        connection.isOutbound());
  }

  private static List<String> notes(
      PeerReach reach, List<Multiaddr> listening, PortMapping.@Nullable State mapping) {
    List<String> notes = new ArrayList<>();
    notes.add(dialled(reach, listening));
    if (mapping != null) {
      notes.add(forwarded(mapping));
    }
    long working = reach.relays().stream().filter(relay -> !relay.addresses().isEmpty()).count();
    boolean isDialled = reach.reachability() == Reachability.State.REACHABLE;
    boolean mayBeForwarded =
        mapping != null
            && mapping.error() == null
            && reach.reachability() == Reachability.State.UNKNOWN;
    if (working > 0) {
      notes.add("Peers can reach this node through " + count(working, "relay") + ".");
    } else if (!isDialled && !mayBeForwarded && reach.relays().isEmpty()) {
      notes.add(
          "This node uses no relay. To be reachable behind a router, forward the peer port there"
              + (mapping == null ? " (--port-mapping asks the router for it)," : ",")
              + " or name a relay with --relay; any node started with --relay-service is one.");
    }
    for (RelayState relay : reach.relays()) {
      if (relay.error() != null) {
        notes.add("Relay " + relay.relay() + " does not work: " + relay.error() + ".");
      }
    }
    long relayed =
        reach.connections().stream()
            .filter(open -> open.remoteAddress().isRelayed())
            .map(Connection::remotePeer)
            .distinct()
            .filter(reach::isOnlyRelayed)
            .count();
    if (relayed > 0) {
      notes.add(
          count(relayed, "peer")
              + " stayed relayed, because the routers between the nodes allow no direct connection."
              + " It is slower and limited; forwarding the peer port on one side avoids it.");
    }
    return notes;
  }

  private static String forwarded(PortMapping.State mapping) {
    if (mapping.error() != null) {
      return "Port mapping does not work: " + mapping.error() + ".";
    }
    return mapping.addresses().isEmpty()
        ? "This node is searching for a router that maps ports."
        : "The router forwards " + joined(mapping.addresses()) + " to this node.";
  }

  private static String dialled(PeerReach reach, List<Multiaddr> listening) {
    if (listening.isEmpty()) {
      return "Peers cannot dial this node, because it listens on no address.";
    }
    boolean isLocal =
        listening.stream().allMatch(address -> address.reach() == AddressReach.LOOPBACK);
    if (isLocal) {
      return "Other machines cannot dial this node, because it listens on this machine only. To"
          + " change that, start it with --p2paddr "
          + listening.getFirst().withIp(new byte[4])
          + ".";
    }
    return switch (reach.reachability()) {
      case REACHABLE -> "Peers in other networks can dial this node" + at(reach) + ".";
      case UNREACHABLE -> "Peers in other networks cannot dial this node.";
      case UNKNOWN ->
          "Peers in the same network can dial this node. No connected peer could check whether"
              + " those in other networks can.";
    };
  }

  /** Returns " at " and the addresses that peers have tried successfully. */
  private static String at(PeerReach reach) {
    List<Multiaddr> addresses = reach.reachableAddresses();
    return addresses.isEmpty() ? "" : " at " + joined(addresses);
  }

  private static String joined(List<Multiaddr> addresses) {
    return String.join(" and ", addresses.stream().map(Multiaddr::toString).toList());
  }

  private static String count(long number, String noun) {
    return number == 1 ? "1 " + noun : number + " " + noun + "s";
  }
}
