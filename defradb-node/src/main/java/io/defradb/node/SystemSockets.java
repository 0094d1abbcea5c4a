package io.defradb.node;

import io.defradb.http.tls.TlsContext;
import io.defradb.libp2p.TcpHost;
import io.defradb.libp2p.portmap.PortMapping;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a libp2p host with real sockets to a node's settings for mDNS, port mapping and secure
 * WebSockets.
 *
 * @param certificate the certificate of secure WebSockets, if the node listens for them
 */
record SystemSockets(TcpHost tcp, NodeConfig.Net config, @Nullable TlsContext certificate)
    implements PeerSockets {
  @Override
  public void advertise() {
    if (config.reach().hasPortMapping()) {
      tcp.mapPorts();
    }
    if (config.hasDiscovery() && tcp.host().listensBeyondLoopback()) {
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
    if (certificate != null) {
      certificate.refresh();
    }
  }

  @Override
  public void close() {
    tcp.close();
  }
}
