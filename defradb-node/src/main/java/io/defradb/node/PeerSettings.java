package io.defradb.node;

import io.defradb.client.TrustedCertificates;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.tls.TlsContext;
import io.defradb.http.tls.TlsSettings;
import io.defradb.identity.Identity;
import io.defradb.libp2p.PeerReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.replication.service.NetworkSettings;
import io.defradb.replication.service.PeerPolicy;
import io.defradb.replication.service.ReplicationSettings;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Converts a node's configuration to the settings of the replication module. */
final class PeerSettings {
  private PeerSettings() {}

  /**
   * Returns the settings of the network. Throws {@code INVALID_ARGUMENT} for invalid addresses and
   * {@code INVALID_CONFIG} for an unusable certificate or too many relays.
   */
  static NetworkSettings network(NodeConfig.Net config) {
    NodeConfig.Reach reach = config.reach();
    NodeConfig.Tls files = config.webSocketTls();
    return new NetworkSettings(
        config.addresses().stream().map(Multiaddr::parse).toList(),
        config.peers().stream().map(PeerAddresses::parse).toList(),
        new PeerReach.Settings(
            reach.relays().stream().map(PeerAddresses::parse).toList(),
            reach.isRelay(),
            reach.hasHolePunching()),
        config.hasDiscovery(),
        reach.hasPortMapping(),
        files == null ? null : certificate(files),
        trust(reach.authorities()));
  }

  private static @Nullable SSLContext trust(@Nullable Path authorities) {
    try {
      return authorities == null ? null : TrustedCertificates.read(authorities);
    } catch (IllegalArgumentException unusable) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG, "cannot use --peer-ca-file: " + unusable.getMessage());
    }
  }

  private static NetworkSettings.Certificate certificate(NodeConfig.Tls files) {
    var context = new TlsContext(new TlsSettings(files.first(), files.second()));
    return new NetworkSettings.Certificate(context::newEngine, context::refresh);
  }

  static ReplicationSettings replication(NodeConfig.Net config, @Nullable Identity identity) {
    return new ReplicationSettings(
        config.hasPubSub() ? topics(config.topics()) : null,
        config.retryIntervals(),
        new PeerPolicy(identity, true, config.hasKeyExchange()));
  }

  static ReplicationSettings.Topics topics(NodeConfig.Topics config) {
    return new ReplicationSettings.Topics(
        config.subnet(), config.documentsMax(), config.isAutomatic());
  }
}
