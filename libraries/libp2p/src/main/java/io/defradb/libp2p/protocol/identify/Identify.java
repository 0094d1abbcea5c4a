package io.defradb.libp2p.protocol.identify;

import io.defradb.crypto.Signer;
import io.defradb.error.DefraException;
import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.host.ProgressTimeout;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.Envelope;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.peer.PeerKeys;
import io.defradb.libp2p.peer.PeerRecord;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Implements libp2p's identify and identify/push protocols, by which connected peers exchange their
 * public keys, addresses and supported protocols. The received addresses go to the host's peer
 * store, the protocols to its connection listeners. Changes of the host's own protocols and
 * addresses are pushed to all peers that support it, several changes within a short time as one.
 */
public final class Identify {
  public static final String PROTOCOL = "/ipfs/id/1.0.0";
  public static final String PUSH_PROTOCOL = "/ipfs/id/push/1.0.0";

  private static final Logger LOG = Loggers.get("net");
  private static final int SINGLE_PART_BYTES_MAX = 2048;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration PUSH_DELAY = Duration.ofMillis(200);

  private final NetworkHost host;
  private final Signer key;
  private final String agent;
  private final InstantSource clock;
  private boolean isPushScheduled;

  private Identify(NetworkHost host, Signer key, String agent, InstantSource clock) {
    this.host = host;
    this.key = key;
    this.agent = agent;
    this.clock = clock;
  }

  /**
   * Starts the protocol on a host.
   *
   * @param key the host's own key
   * @param agent name and version of this program, for humans
   */
  public static void serve(NetworkHost host, Signer key, String agent, InstantSource clock) {
    var identify = new Identify(host, key, agent, clock);
    host.handle(List.of(PROTOCOL), identify::respond);
    host.handle(List.of(PUSH_PROTOCOL), identify::readPush);
    host.listen(
        new ConnectionListener() {
          @Override
          public void connected(Connection connection) {
            identify.request(connection);
          }

          /** Reports the new address to the peer, which cannot notice it otherwise. */
          @Override
          public void moved(Connection connection) {
            identify.pushTo(connection);
          }
        });
    host.onProtocolsChanged(() -> host.loop().execute(identify::schedulePush));
    host.onAddressesChanged(() -> host.loop().execute(identify::schedulePush));
  }

  // Sending.

  private void respond(Stream stream) {
    stream.read(new IdentifyReader(stream, _ -> {}));
    send(stream);
  }

  private void send(Stream stream) {
    IdentifyMessage message = messageFor(stream.connection());
    Bytes whole = message.encode();
    Bytes record = message.signedPeerRecord();
    if (whole.length() > SINGLE_PART_BYTES_MAX && record != null) {
      stream.write(MessageReader.frame(message.withoutRecord().encode()));
      stream.write(MessageReader.frame(IdentifyMessage.ofRecord(record).encode()));
    } else {
      stream.write(MessageReader.frame(whole));
    }
    stream.closeWrite();
  }

  private IdentifyMessage messageFor(Connection connection) {
    boolean isLoopback = connection.remoteAddress().reach() == AddressReach.LOOPBACK;
    List<Multiaddr> addresses =
        host.addresses().stream()
            .filter(address -> isLoopback || address.reach() != AddressReach.LOOPBACK)
            .limit(PeerRecord.ADDRESSES_MAX)
            .toList();
    return new IdentifyMessage(
        PeerKeys.encode(key.publicKey()),
        addresses.stream().map(Multiaddr::toBytes).toList(),
        List.copyOf(host.protocols()),
        connection.remoteAddress().isRelayed() ? null : connection.remoteAddress().toBytes(),
        "",
        agent,
        new PeerRecord(host.id(), seq(), addresses).seal(key).encode());
  }

  /** Returns the clock's nanoseconds, so that the records of a restarted host are newer. */
  private long seq() {
    Instant now = clock.instant();
    return now.getEpochSecond() * 1_000_000_000L + now.getNano();
  }

  private void schedulePush() {
    if (!isPushScheduled) {
      isPushScheduled = true;
      host.loop().schedule(PUSH_DELAY, this::pushAll);
    }
  }

  private void pushAll() {
    isPushScheduled = false;
    host.connections().forEach(this::pushTo);
  }

  private void pushTo(Connection connection) {
    if (connection.protocols().contains(PUSH_PROTOCOL)) {
      connection.open(List.of(PUSH_PROTOCOL)).thenAccept(this::push);
    }
  }

  private void push(Stream stream) {
    stream.read(new IdentifyReader(stream, _ -> {}));
    send(stream);
    ProgressTimeout.start(stream.connection(), TIMEOUT, stream::reset);
  }

  // Receiving.

  private void request(Connection connection) {
    connection
        .open(List.of(PROTOCOL))
        .whenComplete((stream, failure) -> {
          if (failure != null) {
            LOG.debug("Requesting identify from a peer failed", failure);
          } else {
            read(stream, message -> store(connection, message));
            stream.closeWrite();
          }
        });
  }

  private void readPush(Stream stream) {
    read(
        stream,
        message -> {
          stream.closeWrite();
          store(stream.connection(), message);
        });
  }

  private static void read(Stream stream, Consumer<IdentifyMessage> receiver) {
    EventLoop.Timer timer = ProgressTimeout.start(stream.connection(), TIMEOUT, stream::reset);
    stream.read(
        new IdentifyReader(
            stream,
            message -> {
              timer.cancel();
              receiver.accept(message);
            }));
  }

  private void store(Connection connection, IdentifyMessage message) {
    PeerId peer = connection.remotePeer();
    AddressReach senderReach = connection.remoteAddress().reach();
    if (!storeSignedRecord(peer, message, senderReach)) {
      List<Multiaddr> listenAddresses =
          message.listenAddresses().stream()
              .map(Multiaddr::read)
              .flatMap(Optional::stream)
              .toList();
      if (!listenAddresses.isEmpty()) {
        host.peers().replace(new PeerAddresses(peer, listenAddresses), senderReach);
      }
    }
    Bytes observed = message.observedAddress();
    if (observed != null && !connection.remoteAddress().isRelayed()) {
      Multiaddr.read(observed)
          .flatMap( // js-libp2p appends the ID of this host
              seen ->
                  seen.last().protocol() == AddressProtocol.P2P
                      ? seen.withoutLast()
                      : Optional.of(seen))
          .ifPresent(address -> host.observed(connection, address));
    }
    if (!message.protocols().isEmpty()) {
      host.identified(connection, new LinkedHashSet<>(message.protocols()));
    }
  }

  private boolean storeSignedRecord(
      PeerId peer, IdentifyMessage message, AddressReach senderReach) {
    Bytes record = message.signedPeerRecord();
    if (record == null) {
      return false;
    }
    try {
      Envelope envelope = Envelope.decode(record);
      if (!PeerRecord.open(envelope).peer().equals(peer)) {
        return false;
      }
      host.peers().certify(envelope, senderReach);
      return true;
    } catch (DefraException fault) {
      LOG.atDebug()
          .addKeyValue("Peer", peer)
          .addKeyValue("Error", fault.getMessage())
          .log("Rejected a signed peer record");
      return false;
    }
  }
}
