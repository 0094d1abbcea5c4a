package io.defradb.cli.rows;

import io.defradb.cli.cell.ExtendedJson;
import io.defradb.cli.cell.JsonInput;
import io.defradb.cli.command.CommandException;
import io.defradb.document.JsonText;
import io.defradb.document.JsonValueReader;
import io.defradb.error.DefraException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The objects of a JSON file: one per line, an array, or a sequence of indented objects. A
 * malformed line is a rejected row. In the other forms, the end of a malformed object is unknown.
 */
public final class JsonSource implements RowSource {
  /** Matches an array, or an object whose second line begins with the name of a field. */
  private static final Pattern NOT_LINES = Pattern.compile("\\s*+(?:\\[|\\{[^\\r\\n]*+\\s++\")");

  private static final Pattern EARLIER_REASON =
      Pattern.compile("^\\s*\"" + Row.REASON + "\":\\s*\"(?:[^\"\\\\]++|\\\\.)*+\",?");

  /** Says whether objects such as {@code {"$date": …}} are the extended JSON of MongoDB. */
  public enum Dialect {
    PLAIN,
    MONGO,
    /** They are, except in the JSON fields of a document without {@code _id}. */
    UNKNOWN
  }

  private final InputText text;
  private final Dialect dialect;

  public JsonSource(InputText text, Dialect dialect) {
    this.text = text;
    this.dialect = dialect;
  }

  @Override
  public void read(Visitor visitor) throws IOException, InterruptedException {
    boolean isLines = !NOT_LINES.matcher(text.sample().text()).lookingAt();
    try (InputText.RowReader reader = text.open()) {
      if (isLines) {
        readLines(reader, visitor);
      } else {
        readValues(reader, visitor);
      }
    }
  }

  private void readLines(InputText.RowReader reader, Visitor visitor)
      throws IOException, InterruptedException {
    var lines = new BufferedReader(reader);
    long number = 1;
    for (String line = lines.readLine(); line != null; line = lines.readLine(), number++) {
      reader.endRow(number);
      if (!line.isBlank()) {
        visitor.visit(row(number, 0, line));
      }
    }
  }

  private void readValues(InputText.RowReader reader, Visitor visitor)
      throws IOException, InterruptedException {
    var values = new JsonValueReader(new Utf8Stream(reader));
    long number = 0;
    for (byte[] value = next(values); value != null; value = next(values)) {
      reader.endRow(values.line());
      visitor.visit(row(values.line(), ++number, new String(value, StandardCharsets.UTF_8)));
    }
  }

  private byte @Nullable [] next(JsonValueReader values) throws IOException {
    try {
      return values.next();
    } catch (CommandException explained) {
      throw explained;
    } catch (DefraException malformed) {
      throw new CommandException(text.name() + ": " + malformed.getMessage(), malformed);
    }
  }

  private Row row(long line, long number, String json) {
    Map<String, @Nullable Object> values = new LinkedHashMap<>();
    String problem = null;
    try {
      if (JsonText.parse(json) instanceof Map<?, ?> object) {
        boolean isCertain = dialect == Dialect.MONGO || object.containsKey("_id");
        object.forEach((name, value) -> values.put(name.toString(), value(value, isCertain)));
      } else {
        problem = "the value is not a JSON object";
      }
    } catch (DefraException malformed) {
      problem = malformed.getMessage().replace(" in line 1, column ", " in column ");
    }
    return new Row(line, number, values, problem, json.length(), reason -> rejected(reason, json));
  }

  private @Nullable Object value(@Nullable Object value, boolean isCertain) {
    return dialect != Dialect.PLAIN && (value instanceof Map || value instanceof List)
        ? ExtendedJson.read(value, isCertain)
        : value;
  }

  /** Adds the reason as the first field, and leaves the rest of the text as it is. */
  private static String rejected(String reason, String json) {
    String line = json.strip().replace('\n', ' ').replace('\r', ' ');
    String start = "{\"" + Row.REASON + "\":" + JsonInput.quoted(reason);
    if (!line.startsWith("{")) {
      return start + ",\"_text\":" + JsonInput.quoted(line) + "}\n";
    }
    String rest = EARLIER_REASON.matcher(line.substring(1)).replaceFirst("");
    return start + (rest.strip().startsWith("}") ? "" : ",") + rest + "\n";
  }

  @Override
  public List<String> columns() {
    return List.of();
  }

  @Override
  public boolean impliesDecimalPoint() {
    return true;
  }

  @Override
  public String rejectsHeader() {
    return "";
  }

  @Override
  public String extension() {
    return "ndjson";
  }

  @Override
  public boolean canBeMongo() {
    return dialect != Dialect.PLAIN;
  }

  @Override
  public boolean isMongo() {
    return dialect == Dialect.MONGO;
  }
}
