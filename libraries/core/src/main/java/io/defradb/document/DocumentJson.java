package io.defradb.document;

import io.defradb.error.DefraException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Parses documents from JSON into the field values that {@link ValueConverter#EXACT} gives. */
public final class DocumentJson {
  private DocumentJson() {}

  /** Parses one document. Its fields are in the order of the text. */
  public static Map<String, Value> parse(byte[] json, FieldKinds kinds) {
    return ValueConverter.EXACT.document(JsonText.parse(json), kinds);
  }

  public static Map<String, Value> parse(String json, FieldKinds kinds) {
    return ValueConverter.EXACT.document(JsonText.parse(json), kinds);
  }

  /** Parses an array of documents. */
  public static List<Map<String, Value>> parseAll(byte[] json, FieldKinds kinds) {
    Object input = JsonText.parse(json);
    if (!(input instanceof List<?> items)) {
      throw ValueConverter.wrongType("array", input);
    }
    List<Map<String, Value>> documents = new ArrayList<>(items.size());
    for (Object document : items) {
      try {
        documents.add(ValueConverter.EXACT.document(document, kinds));
      } catch (DefraException e) {
        throw inArray(e, json, documents.size(), items.size());
      }
    }
    return documents;
  }

  /**
   * Adds to an error which of several documents caused it.
   *
   * @param index index of the document, from 0
   * @param count number of documents
   */
  public static DefraException inList(DefraException failure, int index, int count) {
    return count < 2 ? failure : failure.with("Document", index + 1 + " of " + count);
  }

  /**
   * Adds to an error which document of a JSON array caused it, and the line in which that document
   * begins unless it is the first line.
   */
  public static DefraException inArray(DefraException failure, byte[] json, int index, int count) {
    var documents = new JsonValueReader(new ByteArrayInputStream(json));
    try {
      for (int i = 0; i <= index; i++) {
        documents.next();
      }
    } catch (IOException unexpected) {
      throw new UncheckedIOException(unexpected);
    }
    DefraException placed = inList(failure, index, count);
    return documents.line() > 1 ? placed.with("Line", documents.line()) : placed;
  }

  /** Parses one value of {@code kind}. */
  public static Value parseValue(FieldKind kind, byte[] json) {
    return ValueConverter.EXACT.value(kind, JsonText.parse(json));
  }

  /** Returns whether the text starts like an array. */
  public static boolean isArray(byte[] json) {
    for (byte b : json) {
      if (b != ' ' && b != '\t' && b != '\r' && b != '\n') {
        return b == '[';
      }
    }
    return false;
  }
}
