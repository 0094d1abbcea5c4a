package io.defradb.mqtt.wire;

import java.util.function.Supplier;
import javax.net.ssl.SSLSocketFactory;

/**
 * The secrets with which a node connects to its broker.
 *
 * @param username empty = none
 * @param password empty = none
 * @param tls returns the context for a secure broker. It is called for each connection
 */
public record Credentials(String username, String password, Supplier<SSLSocketFactory> tls) {
  /** Connects anonymously, and trusts the certificates of the platform. */
  public static final Credentials NONE =
      new Credentials("", "", () -> (SSLSocketFactory) SSLSocketFactory.getDefault());

  @Override
  public String toString() {
    return "Credentials[username=" + username + "]";
  }
}
