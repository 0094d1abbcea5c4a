package io.defradb.db.backup;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.defradb.error.DefraException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Checks whether an existing file is a database backup, so that a new export may safely overwrite
 * it.
 */
public final class ExistingBackup {
  private ExistingBackup() {}

  /**
   * Returns whether {@code file} is an export of documents or of a history, or empty. Reads only
   * its beginning.
   */
  public static boolean isBackup(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    return Files.size(file) == 0 || isHistory(file) || isExport(file);
  }

  private static boolean isHistory(Path file) throws IOException {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      return isHistory(in);
    }
  }

  static boolean isHistory(InputStream in) throws IOException {
    try {
      var history = new CarReader(in);
      history.header();
      CarReader.Section first = history.next();
      return first != null && HistoryMark.read(first.bytes()) instanceof HistoryMark.Start;
    } catch (DefraException other) {
      return false;
    }
  }

  /**
   * Returns whether the file contains lists of objects by name, the first of which has a DocID.
   * Settings files do not look like that.
   */
  private static boolean isExport(Path file) throws IOException {
    try (JsonParser json = BackupReader.MAPPER.createParser(file.toFile())) {
      if (json.nextToken() != JsonToken.START_OBJECT) {
        return false;
      }
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        if (List.of(ExportedTypes.KEY, JsonHistory.KEY).contains(json.currentName())) {
          return true;
        }
        if (json.nextToken() != JsonToken.START_ARRAY) {
          return false;
        }
        if (json.nextToken() != JsonToken.END_ARRAY) {
          return json.currentToken() == JsonToken.START_OBJECT && hasDocId(json);
        }
      }
      return json.nextToken() == null; // only collections without documents
    } catch (JacksonException other) {
      return false;
    }
  }

  private static boolean hasDocId(JsonParser json) throws IOException {
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      if (json.currentName().equals("_docID")) {
        return true;
      }
      json.nextToken();
      json.skipChildren();
    }
    return false;
  }
}
