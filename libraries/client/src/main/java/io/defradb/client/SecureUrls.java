package io.defradb.client;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Pattern;

/** Decides whether secrets and signing keys may travel to and from a URL. */
public final class SecureUrls {
  private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[::1]");

  private SecureUrls() {}

  /** Returns whether a string is an https URL, or an http URL on loopback. */
  public static boolean isSecure(String url) {
    try {
      var uri = new URI(url);
      return uri.getHost() != null
          && ("https".equals(uri.getScheme())
              || ("http".equals(uri.getScheme()) && LOOPBACK.matcher(uri.getHost()).matches()));
    } catch (URISyntaxException invalid) {
      return false;
    }
  }
}
