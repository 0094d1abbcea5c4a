package io.defradb.cli.load;

import io.defradb.cli.cell.Cell;
import io.defradb.cli.cell.Field;
import io.defradb.cli.cell.MongoTypes;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.rows.InputFile;
import io.defradb.cli.rows.Row;
import io.defradb.document.Value;
import io.defradb.file.DiskMap;
import io.defradb.multiformats.Sha256;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/**
 * Makes a document of each row, and rejects a row that would become the same document as an earlier
 * one. Generated fields get IDs that are derived from the file's content and the row's position, so
 * a repeated import makes the same documents. Not thread-safe.
 */
public final class DocumentMaker implements Closeable {
  private final Target target;

  private final MessageDigest sha256 = Sha256.newDigest();
  private final List<String> generated;
  private final byte[] fileDigest;
  private final List<String> identity;
  private final FileSurvey.Result survey;
  private final RelationKeys relations;
  private final Map<String, Value> defaults = new HashMap<>();
  private final DiskMap lines;
  private long position;

  /**
   * Prepares the conversion of a surveyed file.
   *
   * @param salt also determines the generated IDs; empty = only the content does
   */
  public DocumentMaker(
      FileSurvey.Result survey, InputFile file, String salt, RelationKeys relations)
      throws IOException {
    this.target = survey.target();
    this.survey = survey;
    this.relations = relations;
    this.identity = target.identity();
    this.generated = target.generatedIdentity();
    if (!generated.isEmpty()) {
      sha256.update(salt.getBytes(StandardCharsets.UTF_8));
      file.addTo(sha256);
    }
    this.fileDigest = sha256.digest();
    for (Field field : target.fields()) {
      if (field.defaultValue() != null) {
        defaults.put(field.name(), field.initialValue());
      }
    }
    this.lines = new DiskMap(2, survey.rows());
  }

  /** Converts the next row. Throws a {@code DefraException} if it must be rejected. */
  public Draft make(Row row) throws IOException {
    position++;
    Map<String, Value> values = values(row);
    Map<String, Value> ids = new LinkedHashMap<>();
    for (String name : generated) {
      if (values.getOrDefault(name, Value.NULL).isNull()) {
        ids.put(name, new Value.Text(generatedId(name)));
      }
    }
    String column = survey.docIdColumn();
    Object cell = column == null ? null : row.values().get(column);
    String docId = cell instanceof Cell written ? written.bare() : Objects.toString(cell, "");
    var draft = new Draft(target, values, defaults, ids, docId.isEmpty() ? null : docId);
    if (ids.isEmpty()) {
      requireNew(draft, row);
    }
    return draft;
  }

  /** Returns the number of rows so far, including the rejected ones. */
  public long count() {
    return position;
  }

  private Map<String, Value> values(Row row) throws IOException {
    if (row.problem() != null) {
      throw new CommandException(row.problem());
    }
    Map<String, Value> values = new LinkedHashMap<>();
    var types = new MongoTypes();
    for (String column : row.values().keySet()) {
      ColumnReader reader = survey.readers().get(column);
      if (reader != null) {
        Object cell = row.values().get(column);
        Value value = reader.read(relations.resolve(reader.field(), cell));
        values.put(reader.field().name(), target.storable(reader.field(), value));
        if (survey.keepsMongoTypes()) {
          types.add(reader.field(), cell);
        }
      }
    }
    if (survey.keepsMongoTypes()) {
      values.putIfAbsent(MongoTypes.FIELD.name(), types.value());
    }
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

  private void requireNew(Draft draft, Row row) throws IOException {
    for (String name : target.key()) {
      if (draft.value(name).isNull()) {
        throw new CommandException("the key " + name + " has no value");
      }
    }
    Digest digest = Digest.of(identity, draft::value);
    long[] earlier = lines.get(digest);
    if (earlier[0] > 0 && !target.key().isEmpty()) {
      throw new CommandException(
          "the row has the same key as " + Row.place(earlier[0], earlier[1]));
    }
    if (earlier[0] > 0) {
      throw new CommandException(
          "the row equals "
              + Row.place(earlier[0], earlier[1])
              + ", and equal values are one document"
              + (generated.isEmpty() ? "; a field rowID: String @generated keeps them apart" : ""));
    }
    lines.put(digest, row.line(), row.number());
  }

  @Override
  public void close() throws IOException {
    lines.close();
  }
}
