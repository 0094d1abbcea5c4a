package io.defradb.http;

import java.net.InetAddress;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The operation and the address of an HTTP request, without values of documents or secrets.
 *
 * @param operation {@code null} = the path has none
 * @param parameters the parameters in the path
 * @param transaction the ID of the client's transaction; 0 = none
 */
public record RequestSummary(
    String method,
    @Nullable Operation operation,
    Map<String, String> parameters,
    InetAddress address,
    long transaction) {
  /** Other parameters can contain a query. */
  private static final Set<String> SHOWN = Set.of("name", "docID", "id", "index", "peer");

  /** Matches a short value that is not an API key, which a client may send instead of its ID. */
  private static final Pattern HARMLESS = Pattern.compile("(?!defra_\\p{XDigit}{16}_).{1,256}");

  /** Returns the route with those parameters that are names or IDs; empty without a route. */
  public String path() {
    String path = operation == null ? "" : operation.fullPath();
    for (Map.Entry<String, String> parameter : parameters.entrySet()) {
      if (SHOWN.contains(parameter.getKey()) && HARMLESS.matcher(parameter.getValue()).matches()) {
        path = path.replace("{" + parameter.getKey() + "}", parameter.getValue());
      }
    }
    return path;
  }
}
