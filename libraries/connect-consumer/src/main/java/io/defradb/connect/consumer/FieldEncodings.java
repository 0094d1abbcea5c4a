package io.defradb.connect.consumer;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Names the form in which the source sends each field as JSON, so that a writer can keep two forms
 * apart. A Blob in hexadecimal and in base64 are both strings, for example. Writers store these
 * names, so they must not change.
 */
public final class FieldEncodings {
  /**
   * The parameter of a document's schema in which the source lists the strings that differ from the
   * node's, such as {@code photo=base64,mail=asterisks:8}. Older records lack it.
   */
  public static final String PARAMETER = "defradb.encodings";

  /** The encoding of a string that is not listed in the parameter. */
  public static final String PLAIN = "plain";

  private static final String STRING = "string";

  private FieldEncodings() {}

  /** Returns the schema of the document in an event; a missing node if the event has no schema. */
  public static JsonNode documentSchema(JsonNode message) {
    JsonNode schema = message.path("schema");
    for (JsonNode field : schema.path("fields")) {
      if (field.path("field").asText().equals("after")) {
        return field;
      }
    }
    return schema.path("after");
  }

  /** Returns the encoding of each field in the schema of a document. */
  public static Map<String, String> of(JsonNode documentSchema) {
    String listed = documentSchema.path("parameters").path(PARAMETER).textValue();
    Map<String, String> encodings = new LinkedHashMap<>();
    for (JsonNode field : documentSchema.path("fields")) {
      String name = field.path("field").asText();
      encodings.put(name, encoding(field, declared(listed, name)));
    }
    return encodings;
  }

  /** Returns the entry of a field in the value of {@link #PARAMETER}; null without that value. */
  public static @Nullable String declared(@Nullable String listed, String field) {
    if (listed == null) {
      return null;
    }
    for (String entry : listed.split(",", -1)) {
      if (entry.startsWith(field + "=")) {
        return entry.substring(field.length() + 1);
      }
    }
    return PLAIN;
  }

  /** Returns the more exact of two encodings, or null if their values must not be mixed. */
  public static @Nullable String merge(String stored, String sent) {
    if (refines(sent, stored)) {
      return sent;
    }
    return stored.equals(sent) || refines(stored, sent) ? stored : null;
  }

  private static boolean refines(String exact, String open) {
    return open.endsWith(STRING) && exact.startsWith(open + ":");
  }

  private static String encoding(JsonNode schema, @Nullable String declared) {
    String type = schema.path("type").asText();
    String name = schema.path("name").asText();
    if (type.equals("array")) {
      return "list of " + encoding(schema.path("items"), declared);
    }
    if (type.equals(STRING) && !name.endsWith(".ZonedTimestamp") && !name.endsWith(".Json")) {
      return declared == null ? STRING : STRING + ":" + declared;
    }
    if (name.isEmpty()) {
      return type.startsWith("int") ? "integer" : type;
    }
    JsonNode scale = schema.path("parameters").path("scale");
    return scale.isMissingNode() ? name : name + ":" + scale.asText();
  }
}
