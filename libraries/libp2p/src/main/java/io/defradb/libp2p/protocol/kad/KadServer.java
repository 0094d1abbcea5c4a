package io.defradb.libp2p.protocol.kad;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The server side of libp2p's Kademlia DHT: responds to other peers' requests for closer peers,
 * records and providers. Used on the host's event loop only.
 */
final class KadServer {
  private static final int KEY_BYTES_MAX = 80;

  private final Host host;
  private final KadSettings settings;
  private final RoutingTable table;
  private final KadRecordStore records = new KadRecordStore();

  KadServer(Host host, KadSettings settings, RoutingTable table) {
    this.host = host;
    this.settings = settings;
    this.table = table;
  }

  /**
   * Returns the response, or empty if the request type has none. Throws {@code PEER_FAULT} for an
   * invalid request; the stream must then be reset.
   */
  Optional<KadMessage> answer(PeerId requester, KadMessage request) {
    Bytes key = request.key();
    boolean needsKey = request.type() != KadMessage.Type.PING;
    if (needsKey && (key.isEmpty() || key.length() > KEY_BYTES_MAX)) {
      throw new DefraException(ErrorCode.PEER_FAULT, "kad request with an invalid key");
    }
    return switch (request.type()) {
      case PING -> Optional.of(request);
      case FIND_NODE -> Optional.of(nearestPeers(requester, key));
      case GET_PROVIDERS ->
          Optional.of(
              new KadMessage(
                  request.type(),
                  key,
                  null,
                  nearer(requester, key),
                  describe(records.providers(key, host.loop().nanoTime()))));
      case GET_VALUE ->
          Optional.of(
              new KadMessage(
                  request.type(), key, records.value(key), nearer(requester, key), List.of()));
      case PUT_VALUE -> Optional.of(stored(request));
      case ADD_PROVIDER -> {
        provide(requester, request);
        yield Optional.empty();
      }
    };
  }

  /**
   * Returns the nearest peers, and the target itself if its addresses are known, which may be this
   * host. The requesting peer is never included.
   */
  private KadMessage nearestPeers(PeerId requester, Bytes key) {
    List<PeerAddresses> closest = new ArrayList<>();
    if (key.equals(host.id().bytes())) {
      closest.add(new PeerAddresses(host.id(), host.addresses()));
    }
    table
        .closest(KadKey.of(key), settings.bucketMax(), peer -> isThirdPeer(peer, requester))
        .forEach(peer -> closest.add(withAddresses(peer)));
    target(key)
        .filter(peer -> isThirdPeer(peer, requester) && !table.has(peer))
        .ifPresent(peer -> closest.add(withAddresses(peer)));
    closest.removeIf(peer -> peer.addresses().isEmpty());
    return new KadMessage(
        KadMessage.Type.FIND_NODE, Bytes.EMPTY, null, describe(closest), List.of());
  }

  private boolean isThirdPeer(PeerId peer, PeerId requester) {
    return !peer.equals(requester) && !peer.equals(host.id());
  }

  private static Optional<PeerId> target(Bytes key) {
    try {
      return Optional.of(new PeerId(key));
    } catch (DefraException e) {
      return Optional.empty(); // a random key, sent to refresh a routing table
    }
  }

  private List<KadPeer> nearer(PeerId requester, Bytes key) {
    return describe(
        table
            .closest(KadKey.of(key), settings.bucketMax(), peer -> isThirdPeer(peer, requester))
            .stream()
            .map(this::withAddresses)
            .filter(peer -> !peer.addresses().isEmpty())
            .toList());
  }

  private PeerAddresses withAddresses(PeerId peer) {
    return new PeerAddresses(peer, host.peers().addresses(peer));
  }

  private List<KadPeer> describe(List<PeerAddresses> peers) {
    Set<PeerId> connected = new HashSet<>();
    host.connections().forEach(connection -> connected.add(connection.remotePeer()));
    return peers.stream().map(peer -> KadPeer.of(peer, connected.contains(peer.id()))).toList();
  }

  private KadMessage stored(KadMessage request) {
    KadRecord record = request.record();
    if (record == null || !record.key().equals(request.key()) || !records.put(record)) {
      throw new DefraException(ErrorCode.PEER_FAULT, "invalid kad record");
    }
    return request;
  }

  /** Returns the providers that have announced a key to this host. */
  List<PeerAddresses> providers(Bytes key) {
    return records.providers(key, host.loop().nanoTime()).stream()
        .map(provider -> withAddresses(provider.id()))
        .toList();
  }

  /** Stores a provider; peers can only announce themselves. */
  private void provide(PeerId sender, KadMessage request) {
    for (KadPeer provider : request.providers()) {
      List<Multiaddr> usable =
          provider.addresses().stream()
              .filter(settings.isUsable())
              .limit(KadPeer.ADDRESSES_MAX)
              .toList();
      if (provider.id().equals(sender.bytes())) {
        records.provide(request.key(), new PeerAddresses(sender, usable), host.loop().nanoTime());
      }
    }
  }
}
