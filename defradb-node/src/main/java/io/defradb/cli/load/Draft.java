package io.defradb.cli.load;

import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A converted row, which can create a document or update one.
 *
 * @param given the values of the row by field
 * @param defaults the declared defaults by field
 * @param generated the IDs that the import has generated, by field
 * @param docId the row's cell in the column {@code _docID}; {@code null} = none
 */
public record Draft(
    Target target,
    Map<String, Value> given,
    Map<String, Value> defaults,
    Map<String, Value> generated,
    @Nullable String docId) {

  /** Returns the value that a new document would have. */
  Value value(String field) {
    return generated.getOrDefault(
        field, given.getOrDefault(field, defaults.getOrDefault(field, Value.NULL)));
  }

  /** Returns the row with another value for a field. */
  Draft with(String field, Value value) {
    Map<String, Value> values = new LinkedHashMap<>(given);
    values.put(field, value);
    return new Draft(target, values, defaults, generated, docId);
  }

  /** Returns the fields for which the row gives other values than a document has. */
  List<String> differences(Function<String, Value> stored) {
    Function<String, Value> ofRow = target.normalized(this::value);
    Function<String, Value> ofDocument = target.normalized(stored);
    return given.keySet().stream()
        .filter(it ->
            !value(it).isNull() || !(target.generated().contains(it) || target.isGeneration(it)))
        .filter(it -> !ofRow.apply(it).equals(ofDocument.apply(it)))
        .toList();
  }

  /** Returns the JSON of a new document. */
  public byte[] creation() {
    var json = new JsonWriter().beginObject();
    // A null matters only if it replaces a default, or the stored value of a key's document.
    writeGiven(json, name -> defaults.containsKey(name) || !target.key().isEmpty());
    generated.forEach((name, value) -> json.name(name).value(value));
    return json.endObject().toBytes();
  }

  /** Returns the JSON that gives a stored document the row's values. */
  public byte[] update(String storedId) {
    var json = new JsonWriter().beginObject().name(Target.DOC_ID).string(storedId);
    writeGiven(json, name -> true);
    return json.endObject().toBytes();
  }

  private void writeGiven(JsonWriter json, Predicate<String> isNullWanted) {
    given.forEach((name, value) -> {
      boolean isOfNode = target.generated().contains(name) || target.isGeneration(name);
      if (!value.isNull() || (isNullWanted.test(name) && !isOfNode)) {
        json.name(name).value(value);
      }
    });
  }
}
