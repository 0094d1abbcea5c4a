package io.defradb.node;

import io.defradb.acp.NodeAccess;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * Produces security warnings for a node whose HTTP API is reachable from other machines without
 * access control or TLS. Each warning says how to protect the node.
 */
record ExposureCheck(
    InetSocketAddress address,
    boolean isSecure,
    boolean isNodeGuarded,
    boolean isDocumentGuarded,
    boolean isLoginRequired) {
  private static final String UNGUARDED =
      "Anybody can create an identity, and every identity is an administrator: --require-auth needs --node-acp-enable true --identity FILE";

  static ExposureCheck of(
      InetSocketAddress address, boolean isSecure, NodeAccess.Status node, NodeConfig config) {
    return new ExposureCheck(
        address,
        isSecure,
        node == NodeAccess.Status.ENABLED,
        config.acp().documentType().equals("local") || config.acp().usesSourceHub(),
        config.api().logins().isRequired());
  }

  /** Throws INVALID_CONFIG if logins are required, but any other machine can make one. */
  void requireEffectiveLogins() {
    if (isLoginRequired && !isNodeGuarded && !address.getAddress().isLoopbackAddress()) {
      throw new DefraException(ErrorCode.INVALID_CONFIG, UNGUARDED);
    }
  }

  /** Returns a warning for each exposure. Most apply only if other machines can reach the node. */
  List<String> warnings() {
    var open = new ArrayList<String>();
    if (isLoginRequired && !isNodeGuarded) {
      open.add(UNGUARDED);
    }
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
    if (!isLoginRequired) {
      open.add(
          "Everyone who can reach "
              + place
              + (isDocumentGuarded
                  ? " can read, change and delete all documents without a policy"
                  : " can read, change and delete all documents")
              + ": reject anonymous callers with --require-auth");
    }
    if (!isDocumentGuarded && !isLoginRequired) {
      open.add(
          "Everyone who can reach "
              + place
              + " has the same rights: give documents owners with --document-acp-type local and policies");
    }
    if (!isSecure) {
      open.add(
          "Requests and tokens to " + place + " can be read in transit: encrypt them with --tls");
    }
    return open;
  }
}
