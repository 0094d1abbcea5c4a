package io.defradb.cli.load;

import io.defradb.cli.cell.MongoTypes;
import io.defradb.cli.rows.Notes;
import io.defradb.document.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Gives the new values of a file without MongoDB types the type that all stored values of their
 * field have, such as ObjectId in a column of references.
 */
final class ColumnMongoTypes {
  private static final String TYPES = MongoTypes.FIELD.name();

  private final List<String> fields;
  private final Notes notes;

  /** The entry that all stored values of a field have; null if they have none, or several. */
  private final Map<String, Value> common = new HashMap<>();

  ColumnMongoTypes(FileSurvey.Result survey, Notes notes) {
    boolean lacksTypes =
        survey.target().fields().contains(MongoTypes.FIELD)
            && !survey.keepsMongoTypes()
            && !survey.fields().contains(TYPES);
    this.fields = lacksTypes ? survey.fields() : List.of();
    this.notes = notes;
  }

  void addDocument(Function<String, Value> stored) {
    for (String field : fields) {
      if (!stored.apply(field).isNull()) {
        Value entry = entries(stored).getOrDefault(field, Value.NULL);
        common.merge(field, entry, (first, next) -> first.equals(next) ? first : Value.NULL);
      }
    }
  }

  /** Returns a row with the types of the values that its document does not have yet. */
  Draft apply(Draft row, Function<String, Value> stored) {
    var types = new TreeMap<>(entries(stored));
    for (String field : fields) {
      Value type = common.getOrDefault(field, Value.NULL);
      if (!type.isNull() && stored.apply(field).isNull() && !row.value(field).isNull()) {
        types.put(field, type);
        if (notes.isNew("MongoDB type of " + field)) {
          notes.print("New values of " + field + " get the MongoDB type of its stored values.");
        }
      }
    }
    return types.equals(entries(stored)) ? row : row.with(TYPES, new Value.Fields(types));
  }

  private static Map<String, Value> entries(Function<String, Value> stored) {
    return stored.apply(TYPES) instanceof Value.Fields types ? types.values() : Map.of();
  }
}
