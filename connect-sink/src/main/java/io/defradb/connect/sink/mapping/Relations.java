package io.defradb.connect.sink.mapping;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.connect.sink.settings.RelationKey;
import io.defradb.connect.sink.settings.SinkSettings;
import io.defradb.document.FieldKind;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Converts the foreign keys of a record to the keys of related documents. For one thread. */
record Relations(SinkSettings settings, CollectionCatalog collectionCatalog, KeyReader keys) {
  /** Returns the keys by relation, and sets the links of null keys to null in {@code document}. */
  ObjectNode toJson(List<ForeignKey> foreignKeys, CollectionSchema shape, ObjectNode document) {
    ObjectNode relations = JsonNodeFactory.instance.objectNode();
    for (ForeignKey foreignKey : foreignKeys) {
      RelationKey relation = foreignKey.relation();
      if (shape.kinds().get(relation.linkField()) != FieldKind.ID) {
        if (settings.isCreated(relation) && foreignKey.isNull()) {
          continue; // Without a schema, only a value shows the type of the key.
        }
        throw new UnmappableRecordException(
            "the collection has no such relation: declare it, or set auto.create=true and name its"
                + " target in relation.fields, as in no:customer->Customer.id. topic.override limits"
                + " relation.fields to a topic",
            Map.of("Collection", shape.name(), "Relation", relation.relation()));
      }
      if (foreignKey.isNull()) {
        document.putNull(relation.linkField());
      } else if (!document.has(relation.linkField())) {
        CollectionSchema related = collectionCatalog.related(shape.name(), relation.relation());
        relations.set(relation.relation(), key(foreignKey, related));
      }
    }
    return relations;
  }

  /**
   * Returns the fields of related keys whose strings are numbers, as {@code relation.field}.
   *
   * @param relatedKeys the result of {@link #toJson}
   */
  Set<String> numbers(
      List<ForeignKey> foreignKeys, ObjectNode relatedKeys, CollectionSchema shape) {
    return fields(
        foreignKeys,
        relatedKeys,
        (relation, key) ->
            ColumnUnits.numbers(
                key,
                relatedKeys.path(relation),
                collectionCatalog.related(shape.name(), relation),
                true));
  }

  /**
   * Returns the fields of related keys whose strings may be decimals, as {@code relation.field}.
   */
  static Set<String> possibleDecimals(List<ForeignKey> foreignKeys, ObjectNode relatedKeys) {
    return fields(
        foreignKeys,
        relatedKeys,
        (relation, key) -> ColumnUnits.possibleDecimals(key, relatedKeys.path(relation)));
  }

  private static Set<String> fields(
      List<ForeignKey> foreignKeys,
      ObjectNode relatedKeys,
      BiFunction<String, RecordFields, Set<String>> selection) {
    Set<String> names = new TreeSet<>();
    for (ForeignKey foreignKey : foreignKeys) {
      String relation = foreignKey.relation().relation();
      if (relatedKeys.has(relation)) {
        selection
            .apply(relation, foreignKey.relatedKey())
            .forEach(field -> names.add(relation + "." + field));
      }
    }
    return names;
  }

  /** Converts a foreign key to the types of the related document's key, so that both are equal. */
  private ObjectNode key(ForeignKey foreignKey, @Nullable CollectionSchema related) {
    ObjectNode key = JsonNodeFactory.instance.objectNode();
    foreignKey
        .values()
        .forEach((part, entry) -> {
          JsonNode value =
              related == null || !related.has(part.keyField())
                  ? ConnectValues.plain(entry.schema(), entry.value())
                  : keys.value(part.keyField(), entry, related);
          JsonNode other = key.replace(part.keyField(), value);
          if (other != null && !other.equals(value)) {
            throw new UnmappableRecordException(
                "two fields of the record identify different documents for a relation:"
                    + " relation.fields names both",
                Map.of("Relation", part.relation(), "KeyField", part.keyField()));
          }
        });
    return key;
  }
}
