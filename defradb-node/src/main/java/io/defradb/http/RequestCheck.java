package io.defradb.http;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.text.NearestName;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Rejects the parts of a request that its {@link Operation} does not declare, and that its endpoint
 * would therefore ignore. Every request passes here, so a new route needs no check of its own. The
 * members of a body are checked by {@link HttpCall#bodyJson(io.defradb.json.JsonShape)}.
 */
public final class RequestCheck {
  private static final Set<String> DRY_RUN = Set.of("dryRun", "dry_run");
  private static final String OWN_HEADERS = "x-defra";
  private static final int NO_CONTENT_BYTES_MAX = 64;

  /** Matches what clients send when their library requires a body. */
  private static final Pattern NO_CONTENT = Pattern.compile("\\s*(\\{\\s*}|null)?\\s*");

  private RequestCheck() {}

  /**
   * Checks a request, and returns it with the declared names of its parameters.
   *
   * @param headers all headers, including repeated ones
   * @throws DefraException INVALID_ARGUMENT
   */
  public static HttpCall.Request checked(
      Operation operation, HttpCall.Request request, Iterable<Map.Entry<String, String>> headers) {
    requireHeaders(headers);
    if (operation.body() == null && hasContent(request.body())) {
      throw invalid(
          "this operation takes no body"
              + (operation.queryNames().isEmpty()
                  ? ""
                  : "; its URL takes " + String.join(", ", operation.queryNames())));
    }
    return request.query().isEmpty() ? request : request.withQuery(query(operation, request));
  }

  private static void requireHeaders(Iterable<Map.Entry<String, String>> headers) {
    Set<String> seen = new HashSet<>();
    for (Map.Entry<String, String> header : headers) {
      String name = header.getKey().toLowerCase(Locale.ROOT);
      if (name.equals("authorization") || name.equals(Operation.TRANSACTION_HEADER)) {
        if (!seen.add(name)) {
          throw invalid("the header " + name + " occurs twice; give it once");
        }
        // An empty login grants nothing, and GraphQL clients send it for anonymous users.
        if (header.getValue().isBlank() && name.equals(Operation.TRANSACTION_HEADER)) {
          throw invalid("the header " + name + " is empty; give a value, or omit the header");
        }
      } else if (name.startsWith(OWN_HEADERS)) {
        throw invalid(
            NearestName.unknown("header", "", name, List.of(Operation.TRANSACTION_HEADER)));
      }
    }
  }

  static boolean hasContent(byte[] body) {
    return body.length > NO_CONTENT_BYTES_MAX
        || (body.length > 0
            && !NO_CONTENT.matcher(new String(body, StandardCharsets.UTF_8)).matches());
  }

  private static Map<String, List<String>> query(Operation operation, HttpCall.Request request) {
    Map<String, List<String>> declared = new HashMap<>();
    request
        .query()
        .forEach((name, values) -> {
          Operation.Parameter parameter = parameter(operation, name);
          if (values.size() > 1 || declared.put(parameter.name(), values) != null) {
            throw invalid("the parameter " + name + " occurs twice; give it once");
          }
          if (values.getFirst().isBlank() && !parameter.mayBeEmpty()) {
            throw invalid(
                "the parameter " + name + " is empty; give a value, or omit the parameter");
          }
          if (parameter.isBoolean()) {
            GoSyntax.parseBool(name, values.getFirst());
          }
        });
    return declared;
  }

  private static Operation.Parameter parameter(Operation operation, String name) {
    boolean isDryRun = DRY_RUN.contains(name);
    for (Operation.Parameter parameter : operation.parameters()) {
      if (parameter.in() == Operation.Parameter.In.QUERY
          && (isDryRun ? DRY_RUN.contains(parameter.name()) : name.equals(parameter.name()))) {
        return parameter;
      }
    }
    throw invalid(
        isDryRun
            ? "this operation has no dry run; omit the parameter " + name + " to carry it out"
            : NearestName.unknown("parameter", "", name, operation.queryNames()));
  }

  private static DefraException invalid(String message) {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, message);
  }
}
