package io.defradb.replication.service;

import io.defradb.libp2p.TcpHost;
import io.defradb.libp2p.portmap.PortMapping;
import java.util.Optional;

/**
 * Adapts a libp2p host with real sockets to a node's settings for mDNS, port mapping and secure
 * WebSockets.
 */
record SystemSockets(TcpHost tcp, NetworkSettings settings) implements PeerSockets {
  @Override
  public void advertise() {
    if (settings.hasPortMapping()) {
      tcp.mapPorts();
    }
    if (settings.hasDiscovery() && tcp.host().listensBeyondLoopback()) {
      tcp.discover();
    }
  }

  @Override
  public Optional<PortMapping.State> portMapping() {
    return tcp.portMapping();
  }

  @Override
  public void warmUp() {
    tcp.warmUp();
  }

  @Override
  public void refreshCertificate() {
    NetworkSettings.Certificate certificate = settings.certificate();
    if (certificate != null) {
      certificate.refresh().run();
    }
  }

  @Override
  public void close() {
    tcp.close();
  }
}
