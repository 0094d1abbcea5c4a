package io.defradb.http.browser;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which origins, methods and headers the HTTP server allows in cross-origin (CORS) requests
 * from browsers.
 */
public final class CorsPolicy {
  private static final Set<String> METHODS = Set.of("GET", "HEAD", "POST", "PATCH", "DELETE");
  private static final Pattern HEADER = Pattern.compile("[A-Za-z0-9_-]+");

  private final Set<String> origins;
  private final boolean isOpen;

  public CorsPolicy(List<String> allowedOrigins) {
    this.origins =
        allowedOrigins.stream().map(o -> o.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
    this.isOpen = origins.contains("*");
  }

  public boolean isAllowed(@Nullable String origin) {
    return origin != null
        && !origin.isEmpty()
        && (isOpen || origins.contains(origin.toLowerCase(Locale.ROOT)));
  }

  /** Returns whether every page is allowed. */
  boolean isOpen() {
    return isOpen;
  }

  public boolean isMethodAllowed(String method) {
    return METHODS.contains(method.toUpperCase(Locale.ROOT));
  }

  /**
   * Returns the requested headers in canonical form, or {@code null} if one of them is no name. An
   * allowed site may send any header, as tracing libraries do.
   */
  public @Nullable List<String> allowedHeaders(@Nullable String requested) {
    var headers = new ArrayList<String>();
    if (requested != null) {
      for (String name : requested.split(",", -1)) {
        String canonical = canonical(name.strip());
        if (canonical.isEmpty()) {
          continue;
        }
        if (!HEADER.matcher(canonical).matches()) {
          return null;
        }
        headers.add(canonical);
      }
    }
    return headers;
  }

  private static String canonical(String name) {
    var canonical = new StringBuilder(name.length());
    boolean isFirst = true;
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      canonical.append(isFirst ? Character.toUpperCase(c) : Character.toLowerCase(c));
      isFirst = c == '-';
    }
    return canonical.toString();
  }
}
