package io.defradb.http.dispatch;

import io.defradb.http.Response;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Points from the routes of DefraDB 1.x, whose public manual newcomers read, to this node's. */
final class LaterRoutes {
  private static final Pattern API =
      Pattern.compile(
          "/api(?:/v1)?(/(?:graphql|collections|tx|p2p|view|lens|acp|node|backup).*)|/api/v0(/collections/[^/]+/document/.*)");

  private LaterRoutes() {}

  /** Returns the response to a request without an endpoint, if 1.x has its route. */
  static Optional<Response> explain(String method, String path) {
    Matcher later = API.matcher(path);
    if (!later.matches()) {
      return Optional.empty();
    }
    String rest = Objects.requireNonNullElse(later.group(1), later.group(2));
    String ours =
        (method.equals("POST") && rest.matches("/collections(/default)?")
                ? rest.replace("collections", "schema")
                : rest)
            .replaceFirst("^(/collections/[^/]+)/document/", "$1/");
    return Optional.of(
        Response.text(
            404,
            "404 page not found\nThat is a route of DefraDB 1.x; this node follows v0.19, where it is /api/v0"
                + ours
                + "\n"));
  }
}
