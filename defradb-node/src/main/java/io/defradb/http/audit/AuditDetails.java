package io.defradb.http.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.error.DefraException;
import io.defradb.http.Response;
import io.defradb.http.login.ApiKey;
import io.defradb.json.JsonTrees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Selects the arguments of an administrative request that the audit log shows. Only listed names
 * pass, so the secrets and values of a new route stay out.
 */
final class AuditDetails {
  private static final Set<String> NAMES =
      Set.of(
          "collection",
          "collectionname",
          "collections",
          "operations",
          "docid",
          "docids",
          "dry_run",
          "entries",
          "expiresin",
          "filepath",
          "force",
          "name",
          "names",
          "peer",
          "types",
          "principal",
          "read",
          "relation",
          "role",
          "roles",
          "sink",
          "topic",
          "trusted",
          "history",
          "inherit",
          "keys",
          "member",
          "owner",
          "policyid",
          "order",
          "id",
          "ended",
          "formerowner",
          "changed",
          "recordfound",
          "existedalready",
          "partition",
          "targetactor",
          "write");

  private static final Pattern TYPE = Pattern.compile("\\btype\\s+(\\w+)\\s*[{@]");
  static final int BODY_BYTES_MAX = 1 << 20;
  private static final int VALUE_CHARACTERS_MAX = BODY_BYTES_MAX;
  private static final int FAILED_VALUE_CHARACTERS_MAX = 1024;

  private AuditDetails() {}

  /** Returns query parameters, top-level fields of the body, its peer and its types, by name. */
  static Map<String, String> of(Map<String, List<String>> query, byte[] body) {
    Map<String, String> details = new TreeMap<>();
    query.forEach((name, values) -> add(details, name, values.getFirst()));

    try {
      if (body.length > BODY_BYTES_MAX) {
        details.put("omitted", "the body is too large");
      } else if (body.length > 0) {
        addBody(details, JsonTrees.parseFirst(body));
      }
      return details;
    } catch (IOException | DefraException notJson) {
      add(details, "types", types(new String(body, StandardCharsets.UTF_8)));
      return details;
    }
  }

  /** Returns the names and IDs at the top of a successful response, such as those of a new key. */
  static Map<String, String> ofResult(Response response) {
    if (response instanceof Response.Uncached uncached) {
      return ofResult(uncached.response());
    }
    Map<String, String> details = new TreeMap<>();
    if (response instanceof Response.Buffered body
        && body.status() < 400
        && body.length() <= BODY_BYTES_MAX) {
      try {
        JsonTrees.parseFirst(Arrays.copyOf(body.bytes(), body.length()))
            .properties()
            .forEach(field -> add(details, field.getKey(), text(field.getValue())));
      } catch (IOException | DefraException notJson) { // Such a response names nothing.
      }
    }
    return details;
  }

  private static void addBody(Map<String, String> details, JsonNode json) {
    json.properties().forEach(field -> add(details, field.getKey(), text(field.getValue())));
    add(details, "peer", json.path("Info").path("ID").asText());
    add(details, "types", types(json.path("SDL").asText()));
    if (json.isArray() && json.path(0).isTextual()) {
      add(details, "names", text(json));
    }
    JsonNode patch = json.isObject() ? json.path("Patch") : json;
    add(details, "operations", operations(patch));
  }

  /**
   * Returns the operations and paths of a JSON Patch, which may be a string, without its values.
   */
  private static String operations(JsonNode patch) {
    var operations = new StringJoiner(",");
    try {
      for (JsonNode operation :
          patch.isTextual()
              ? JsonTrees.parseFirst(patch.asText().getBytes(StandardCharsets.UTF_8))
              : patch) {
        if (operation.has("op")) {
          operations.add(operation.path("op").asText() + " " + operation.path("path").asText());
        }
      }
      return operations.toString();
    } catch (IOException | DefraException malformed) { // the endpoint rejects it
      return "";
    }
  }

  /** Returns the names of the types that SDL defines or extends, with commas. */
  private static String types(String sdl) {
    return TYPE.matcher(sdl).results().map(type -> type.group(1)).collect(Collectors.joining(","));
  }

  /** Returns a scalar, or the scalars of a list with commas. Objects yield nothing. */
  private static String text(JsonNode value) {
    var items = new StringJoiner(",");
    if (value.isArray()) {
      value.forEach(item -> items.add(item.asText()));
    }
    return value.isArray() ? items.toString() : value.asText("");
  }

  private static void add(Map<String, String> details, String name, String value) {
    if (NAMES.contains(name.toLowerCase(Locale.ROOT))
        && !value.isEmpty()
        && ApiKey.idOf(value) == null) {
      // An endpoint may read either of two arguments with one name, so neither hides the other.
      details.merge(name, value, (one, other) -> one + "," + other);
    }
  }

  /** Limits a value. That of a successful request stays long enough to repeat the request. */
  static String shorten(String value, boolean isSuccess) {
    int max = isSuccess ? VALUE_CHARACTERS_MAX : FAILED_VALUE_CHARACTERS_MAX;
    return value.length() <= max ? value : value.substring(0, max) + "...";
  }
}
