package io.defradb.node;

import io.defradb.acp.NodeAccess;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * Produces security warnings for a node whose HTTP API is reachable from other machines without
 * access control or TLS. Each warning says how to protect the node.
 */
record ExposureCheck(
    InetSocketAddress address, boolean isSecure, boolean isNodeGuarded, boolean isDocumentGuarded) {
  static ExposureCheck of(
      InetSocketAddress address, boolean isSecure, NodeAccess.Status node, NodeConfig.Acp access) {
    return new ExposureCheck(
        address,
        isSecure,
        node == NodeAccess.Status.ENABLED,
        access.documentType().equals("local"));
  }

  /** Returns a warning for each exposure; none if only this machine can reach the node. */
  List<String> warnings() {
    var open = new ArrayList<String>();
    if (address.getAddress().isLoopbackAddress()) {
      return open;
    }
    String place = address.getAddress().getHostAddress() + ":" + address.getPort();
    if (!isNodeGuarded) {
      open.add(
          "Everyone who can reach "
              + place
              + " can change schemas, peers and indexes and write backups: close it with"
              + " --node-acp-enable true --identity FILE");
    }
    if (!isDocumentGuarded) {
      open.add(
          "Everyone who can reach "
              + place
              + " can read and change all documents: protect them with --document-acp-type local"
              + " and policies");
    }
    if (!isSecure) {
      open.add(
          "Requests and tokens to " + place + " can be read in transit: encrypt them with --tls");
    }
    return open;
  }
}
