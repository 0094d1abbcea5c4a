package io.defradb.db.backup;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.json.JsonTrees;
import io.defradb.multiformats.Bytes;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * The description of types with which an export can begin. This package only carries it.
 *
 * @param json a JSON object
 */
public record ExportedTypes(Bytes json) {
  /** The first key of a file of values. No collection can have this name. */
  static final String KEY = "@types";

  /** The start and the list of collections precede the types of a history. */
  private static final int SECTIONS_MAX = 3;

  /**
   * Returns the types of a file, or {@code null} if it has none. The import reports a damaged file.
   */
  public static @Nullable JsonNode read(BackupSource file, boolean isHistory) throws IOException {
    try (InputStream in = file.open()) {
      return isHistory ? ofHistory(in) : ofValues(in);
    } catch (JacksonException damaged) {
      return null;
    }
  }

  private static @Nullable JsonNode ofValues(InputStream in) throws IOException {
    try (JsonParser json = BackupReader.MAPPER.createParser(in)) {
      if (json.nextToken() != JsonToken.START_OBJECT
          || !KEY.equals(json.nextFieldName())
          || json.nextToken() != JsonToken.START_OBJECT) {
        return null;
      }
      return JsonTrees.parse(
          BackupReader.MAPPER.writeValueAsBytes(BackupReader.MAPPER.readTree(json)));
    }
  }

  private static @Nullable JsonNode ofHistory(InputStream in) throws IOException {
    var car = new CarReader(in);
    car.header();
    for (int i = 0; i < SECTIONS_MAX; i++) {
      CarReader.Section section = car.next();
      if (section != null && HistoryMark.read(section.bytes()) instanceof HistoryMark.Types types) {
        return JsonTrees.parse(types.json().unsafeArray());
      }
    }
    return null;
  }
}
