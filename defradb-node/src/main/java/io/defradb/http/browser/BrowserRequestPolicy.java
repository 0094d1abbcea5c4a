package io.defradb.http.browser;

import io.defradb.http.request.ReceivedRequest;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Protects the HTTP API against cross-site request forgery and DNS rebinding by deciding whether a
 * request from a web page is allowed, read-only or rejected. Other programs may do everything;
 * browsers are recognized by headers that only they send.
 */
public final class BrowserRequestPolicy {
  public enum Verdict {
    ALLOWED,
    /** The page may read, since its browser hides the response from it, but may change nothing. */
    READS_ONLY,
    FOREIGN_SITE,
    FOREIGN_HOST,
    /** A read by a foreign host name, from a program such as Node.js or from a disguised page. */
    UNKNOWN_READER
  }

  private final CorsPolicy cors;
  private final AllowedHosts hosts;

  public BrowserRequestPolicy(CorsPolicy cors, AllowedHosts hosts) {
    this.cors = cors;
    this.hosts = hosts;
  }

  public Verdict of(ReceivedRequest request) {
    Verdict verdict = ofSender(request);
    return verdict == Verdict.ALLOWED && isLoaded(request) ? Verdict.READS_ONLY : verdict;
  }

  /**
   * Returns whether a browser loads the address as a page or a resource, rather than for a script.
   * It does so for a link in a mail, and repeats it for a reload, a preview or a restored tab.
   */
  private static boolean isLoaded(ReceivedRequest request) {
    String mode = request.header("Sec-Fetch-Mode");
    return request.method().equals("GET") && ("navigate".equals(mode) || "no-cors".equals(mode));
  }

  private Verdict ofSender(ReceivedRequest request) {
    String origin = request.header("Origin");
    String site = request.header("Sec-Fetch-Site"); // pages cannot change this header
    String referrer = request.header("Referer");
    boolean isBrowser = origin != null || site != null || referrer != null || isNamed(request);
    if (cors.isOpen() || cors.isAllowed(origin)) {
      return Verdict.ALLOWED;
    }
    // Browsers send the origin with all other requests, and let every page read from its WebSocket.
    boolean isRead =
        (request.method().equals("GET") || request.method().equals("HEAD"))
            && !request.isWebSocketUpgrade();
    if (!isBrowser) {
      return isRead && hasLanguage(request) && !hosts.contains(request.host())
          ? Verdict.UNKNOWN_READER
          : Verdict.ALLOWED;
    }
    if (!hosts.contains(request.host())) {
      return Verdict.FOREIGN_HOST;
    }
    if (site != null) {
      boolean isOwn = site.equals("same-origin") || site.equals("none");
      return isOwn ? Verdict.ALLOWED : Verdict.FOREIGN_SITE;
    }
    if (!isRead) {
      boolean isOwn = origin == null || isOwn(origin, request.host());
      return isOwn ? Verdict.ALLOWED : Verdict.FOREIGN_SITE;
    }
    String page = origin != null ? origin : referrer;
    return page != null && isOwn(page, request.host()) ? Verdict.ALLOWED : Verdict.READS_ONLY;
  }

  /**
   * Returns whether the request has a header that pages can change but not omit. Some browsers let
   * pages change everything else that distinguishes them from programs. Node.js sends the second
   * header only to loopback and over TLS.
   */
  private static boolean hasLanguage(ReceivedRequest request) {
    return request.header("Accept-Language") != null && request.header("Sec-Fetch-Mode") == null;
  }

  private static boolean isNamed(ReceivedRequest request) {
    String program = request.header("User-Agent");
    return program != null && program.startsWith("Mozilla/");
  }

  /**
   * @param page an origin, or the address of a page
   */
  private static boolean isOwn(@Nullable String page, String host) {
    if (page == null || page.isEmpty()) {
      return true;
    }
    String address = page.toLowerCase(Locale.ROOT);
    int begin = address.indexOf("://");
    if (begin < 0) {
      return false;
    }
    int end = address.indexOf('/', begin + 3);
    return address.substring(begin + 3, end < 0 ? address.length() : end).equals(host);
  }
}
