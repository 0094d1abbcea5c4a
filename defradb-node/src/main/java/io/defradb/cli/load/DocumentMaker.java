package io.defradb.cli.load;

import io.defradb.cli.cell.Field;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.rows.InputFile;
import io.defradb.cli.rows.Row;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Makes a document of each row, and rejects a row that would become the same document as an earlier
 * one. Generated fields get IDs that are derived from the file's content and the row's position, so
 * a repeated import makes the same documents. Not thread-safe.
 */
public final class DocumentMaker implements Closeable {
  private final Target target;
  private final Map<String, ColumnReader> readers;
  private final MessageDigest sha256;
  private final List<String> generated;
  private final byte[] fileDigest;
  private final List<String> identity;
  private final Map<String, Value> defaults = new HashMap<>();
  private final SeenRows seen;
  private long position;

  /** Prepares the conversion of a surveyed file. */
  public DocumentMaker(FileSurvey.Result survey, InputFile file) throws IOException {
    this.target = survey.target();
    this.readers = survey.readers();
    try {
      this.sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
    this.identity =
        target.key().isEmpty() ? target.fields().stream().map(Field::name).toList() : target.key();
    this.generated = target.generated().stream().filter(identity::contains).toList();
    if (!generated.isEmpty()) {
      file.addTo(sha256);
    }
    this.fileDigest = sha256.digest();
    for (Field field : target.fields()) {
      if (field.defaultValue() != null) {
        defaults.put(
            field.name(), ValueConverter.ROUNDING.value(field.kind(), field.defaultValue()));
      }
    }
    this.seen = new SeenRows(survey.rows());
  }

  /** Returns the JSON of the next row. Throws a {@code DefraException} if it must be rejected. */
  public byte[] make(Row row) throws IOException {
    position++;
    Map<String, Value> values = values(row);
    boolean isUnique = false;
    for (String name : generated) {
      if (values.getOrDefault(name, Value.NULL).isNull()) {
        values.put(name, new Value.Text(generatedId(name)));
        isUnique = true;
      }
    }
    if (!isUnique) {
      requireNew(values, row.line());
    }
    var json = new JsonWriter().beginObject();
    values.forEach(
        (name, value) -> {
          // A null matters only if it replaces a default, or the stored value of a key's document.
          boolean isNullWanted = defaults.containsKey(name) || !target.key().isEmpty();
          if (!value.isNull() || (isNullWanted && !target.generated().contains(name))) {
            json.name(name).value(value);
          }
        });
    return json.endObject().toBytes();
  }

  /** Returns the number of rows so far, including the rejected ones. */
  public long count() {
    return position;
  }

  private Map<String, Value> values(Row row) {
    if (row.problem() != null) {
      throw new CommandException(row.problem());
    }
    Map<String, Value> values = new LinkedHashMap<>();
    row.values()
        .forEach(
            (column, value) -> {
              ColumnReader reader = readers.get(column);
              if (reader != null) {
                values.put(reader.field().name(), reader.read(value));
              }
            });
    return values;
  }

  /** Returns a UUID of version 8, which RFC 9562 leaves to applications. */
  private String generatedId(String field) {
    sha256.update(fileDigest);
    ByteBuffer hash =
        ByteBuffer.wrap(sha256.digest((position + field).getBytes(StandardCharsets.UTF_8)));
    long high = (hash.getLong() & ~0xf000L) | 0x8000L;
    return new UUID(high, (hash.getLong() >>> 2) | Long.MIN_VALUE).toString();
  }

  private void requireNew(Map<String, Value> values, long line) throws IOException {
    var json = new JsonWriter().beginObject();
    for (String name : identity) {
      Value value = values.getOrDefault(name, defaults.getOrDefault(name, Value.NULL));
      if (value.isNull() && !target.key().isEmpty()) {
        throw new CommandException("the key " + name + " has no value");
      }
      json.name(name).value(value);
    }
    long earlier = seen.putIfAbsent(sha256.digest(json.endObject().toBytes()), line);
    if (earlier > 0 && !target.key().isEmpty()) {
      throw new CommandException("the row has the same key as line " + earlier);
    }
    if (earlier > 0) {
      throw new CommandException(
          "the row equals line "
              + earlier
              + ", and equal values are one document"
              + (generated.isEmpty() ? "; a field rowID: String @generated keeps them apart" : ""));
    }
  }

  @Override
  public void close() throws IOException {
    seen.close();
  }
}
