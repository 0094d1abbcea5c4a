package io.defradb.node;

import io.defradb.http.login.LoginSettings;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds out what a node's HTTP API exposes to other machines.
 *
 * @param hasOwner whether node access control is configured
 */
record ExposureCheck(
    InetSocketAddress address, boolean isSecure, boolean hasOwner, LoginSettings logins) {
  /** Returns whether other machines are expected to call, and need a login. */
  boolean needsAdministratorKey() {
    return logins.administratorKey() != null
        || (logins.isRequiredOf(false) && (isReachable() || !logins.trustedProxies().isEmpty()));
  }

  private boolean isReachable() {
    return !address.getAddress().isLoopbackAddress();
  }

  /** Returns a warning with its remedy for each exposure. */
  List<String> warnings() {
    var open = new ArrayList<String>();
    String place = address.getAddress().getHostAddress() + ":" + address.getPort();
    if (logins.isRequired() && !hasOwner) {
      open.add(
          "On this machine, every identity is an administrator: give the node an owner with --node-acp-enable true --identity FILE");
    }
    if (isReachable() && !logins.isRequiredOf(false)) {
      open.add(
          "Everyone who can reach "
              + place
              + " can read, change and delete all documents without a policy"
              + (hasOwner ? "" : ", and administer the node")
              + ": remove --allow-anonymous, and api.allow-anonymous from config.yaml");
    }
    if (isReachable() && !isSecure) {
      open.add(
          "Requests and tokens to " + place + " can be read in transit: encrypt them with --tls");
    }
    return open;
  }
}
