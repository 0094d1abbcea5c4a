package io.defradb.schema.change;

import io.defradb.schema.Schema;
import io.defradb.schema.SchemaField;
import io.defradb.schema.SchemaFieldKind;
import io.defradb.schema.rule.SchemaValidator;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Separates the lists of related documents from the schemas that a patch proposes, because such a
 * list is not part of a schema. A list stays in the schema, and validation rejects it there, if the
 * related type has no field that leads back.
 */
final class ProposedLists {

  private record ListField(String type, String name, String target) {}

  private final List<Schema> schemas = new ArrayList<>();
  private final List<ListField> lists = new ArrayList<>();

  ProposedLists(List<Schema> proposed) {
    for (Schema schema : proposed) {
      var kept = new ArrayList<SchemaField>();
      for (SchemaField field : schema.fields()) {
        target(schema, field, proposed)
            .ifPresentOrElse(
                target -> lists.add(new ListField(schema.name(), field.name(), target.name())),
                () -> kept.add(field));
      }
      schemas.add(new Schema(schema.root(), schema.versionId(), schema.name(), kept));
    }
  }

  List<Schema> schemasWithoutLists() {
    return schemas;
  }

  void addTo(AddedRelations relations, SchemaValidator rules) {
    lists.forEach(list -> relations.addList(list.type(), list.name(), list.target(), rules));
  }

  /** Returns the related type of a list, if it has a single field that leads back. */
  private static Optional<Schema> target(Schema host, SchemaField field, List<Schema> proposed) {
    if (!field.kind().isRelation() || !field.kind().isArray()) {
      return Optional.empty();
    }
    return proposed.stream()
        .filter(target -> leadsTo(host, field, target))
        .filter(target ->
            target.fields().stream()
                .anyMatch(back -> !back.kind().isArray() && leadsTo(target, back, host)))
        .findFirst();
  }

  private static boolean leadsTo(Schema host, SchemaField field, Schema target) {
    return field.kind() instanceof SchemaFieldKind.Named named
        ? named.name().equals(target.name())
        : field.kind().target(host.root()).filter(target.root()::equals).isPresent();
  }
}
