package io.defradb.cli.rows;

import io.defradb.cli.cell.ExtendedJsonWriter;
import io.defradb.cli.cell.Field;
import io.defradb.cli.cell.JsonInput;
import java.io.IOException;
import java.io.Writer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes one JSON object per line. Nulls are written, so that an import applies no defaults. */
public final class JsonSink implements RowSink {
  private final Writer out;
  private final List<Field> fields;
  private final @Nullable ExtendedJsonWriter extended;
  private final boolean isArray;
  private final Notes notes;
  private final MongoDoubts doubts = new MongoDoubts();
  private boolean isEmpty = true;

  /**
   * Creates a sink.
   *
   * @param extended converts the values for MongoDB; {@code null} = plain JSON
   * @param isArray whether the lines form one array
   */
  public JsonSink(
      Writer out,
      List<Field> fields,
      @Nullable ExtendedJsonWriter extended,
      boolean isArray,
      Notes notes) {
    this.notes = notes;
    this.out = out;
    this.fields = fields;
    this.extended = extended;
    this.isArray = isArray;
  }

  @Override
  public void write(Object document) throws IOException {
    Map<String, @Nullable Object> object =
        extended == null ? plain(fields, document) : extended.document(fields, document);
    if (extended != null) {
      doubts.add(object);
    }
    String json = JsonInput.print(object);
    out.write(isArray ? (isEmpty ? "[\n" : ",\n") + json : json + "\n");
    isEmpty = false;
  }

  /** Returns the values of some fields of a document, in the order of the fields. */
  public static Map<String, @Nullable Object> plain(List<Field> fields, Object document) {
    Map<String, @Nullable Object> object = new LinkedHashMap<>();
    fields.forEach(field -> object.put(field.name(), JsonInput.get(document, field.name())));
    return object;
  }

  @Override
  public void finish() throws IOException {
    doubts.report(notes);
    if (isArray) {
      out.write(isEmpty ? "[]\n" : "\n]\n");
    }
  }
}
