package io.defradb.cli.start;

import java.security.Security;
import java.util.List;

/**
 * Shortens a node's start by moving the JDK's cipher provider (SunJCE) before the security
 * providers for RSA, elliptic curves and TLS. Java loads providers in their order until one has the
 * algorithm, and a start needs none of those three.
 */
final class ProviderOrder {
  private static final List<String> DEFAULT =
      List.of("SUN", "SunRsaSign", "SunEC", "SunJSSE", "SunJCE");
  private static final List<String> CIPHERS_FIRST =
      List.of("SUN", "SunJCE", "SunRsaSign", "SunEC", "SunJSSE");

  private ProviderOrder() {}

  /**
   * Changes the order, unless an administrator has configured another one. It has an effect only
   * before the process first uses cryptography.
   */
  static void preferCiphers() {
    for (int i = 0; i < DEFAULT.size(); i++) {
      if (!DEFAULT.get(i).equals(Security.getProperty(property(i)))) {
        return;
      }
    }
    for (int i = 0; i < CIPHERS_FIRST.size(); i++) {
      Security.setProperty(property(i), CIPHERS_FIRST.get(i));
    }
  }

  private static String property(int index) {
    return "security.provider." + (index + 1);
  }
}
