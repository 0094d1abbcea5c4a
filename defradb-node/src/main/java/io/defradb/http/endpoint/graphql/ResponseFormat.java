package io.defradb.http.endpoint.graphql;

import io.defradb.http.Operation;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The formats in which a client can request the response to a GraphQL request. */
enum ResponseFormat {
  /** The Go node's format: JSON with status 200, or unnamed events for a subscription. */
  PLAIN(Operation.JSON),
  /** The type of GraphQL over HTTP, whose status tells whether the request was valid. */
  GRAPHQL_RESPONSE("application/graphql-response+json"),
  /** The protocol {@code graphql-sse}, with one connection for each operation. */
  EVENTS(Operation.EVENT_STREAM),
  /** The results of a WebSocket's operation; see {@link Operation#GRAPHQL_LINES}. */
  LINES(Operation.GRAPHQL_LINES);

  final String mediaType;

  ResponseFormat(String mediaType) {
    this.mediaType = mediaType;
  }

  /**
   * Returns the format with the highest weight in an {@code Accept} header, the first of equals. A
   * client that accepts JSON at all keeps the Go node's format, because existing programs use
   * libraries that prefer other types.
   */
  static ResponseFormat preferred(@Nullable String accept) {
    ResponseFormat best = PLAIN;
    double bestWeight = 0;
    for (String range : accept == null ? new String[0] : accept.split(",", -1)) {
      String[] parts = range.toLowerCase(Locale.ROOT).split(";", -1);
      ResponseFormat format = of(parts[0].strip());
      if (format == PLAIN && weight(parts) > 0) {
        return PLAIN;
      }
      if (format != null && weight(parts) > bestWeight) {
        best = format;
        bestWeight = weight(parts);
      }
    }
    return best;
  }

  private static @Nullable ResponseFormat of(String range) {
    for (ResponseFormat format : values()) {
      if (format.mediaType.equals(range)) {
        return format;
      }
    }
    return range.equals("*/*") || range.equals("application/*") ? PLAIN : null;
  }

  private static double weight(String[] parts) {
    for (int i = 1; i < parts.length; i++) {
      String parameter = parts[i].strip();
      if (parameter.startsWith("q=")) {
        try {
          return Double.parseDouble(parameter.substring(2));
        } catch (NumberFormatException invalid) {
          return 0;
        }
      }
    }
    return 1;
  }
}
