package io.defradb.cli.load;

import io.defradb.cli.cell.Field;
import io.defradb.cli.cell.JsonInput;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * A document as the node has sent it.
 *
 * @param fields an object of JSON input
 */
public record StoredRow(String docId, Map<?, ?> fields) {
  /** Returns the values by field, in the form that the rows of a file get. */
  Function<String, Value> values(Target target) {
    Map<String, Value> values = new HashMap<>();
    target.fields().forEach(field -> values.put(field.name(), value(field)));
    return name -> values.getOrDefault(name, Value.NULL);
  }

  private Value value(Field field) {
    Object input = fields.get(field.name());
    try {
      return ValueConverter.ROUNDING.value(field.kind(), input);
    } catch (DefraException invalid) { // a peer can store a value that no file can have
      return new Value.Text(JsonInput.print(input));
    }
  }
}
