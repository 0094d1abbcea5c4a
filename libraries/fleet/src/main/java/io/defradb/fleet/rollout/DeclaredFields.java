package io.defradb.fleet.rollout;

import io.defradb.db.Catalog;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.change.TypeComparison;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Updates the properties of fields that no version ID covers: defaults, deprecations and names of
 * relations.
 */
final class DeclaredFields {
  private DeclaredFields() {}

  /** Updates the stored types. A relation keeps its name if one of its sides is only local. */
  static void store(Catalog catalog, Map<String, CollectionVersion> described) {
    Set<String> localRelations = new HashSet<>();
    for (CollectionVersion local : catalog.active()) {
      CollectionVersion type = described.get(local.name());
      for (CollectionField field : local.fields()) {
        if (!local.isView()
            && field.relationName() != null
            && (type == null || type.indexOf(field.name()) < 0)) {
          localRelations.add(field.relationName());
        }
      }
    }
    List<CollectionVersion> changes = new ArrayList<>();
    for (CollectionVersion local : catalog.active()) {
      CollectionVersion type = described.get(local.name());
      if (type != null && !local.isView()) {
        List<CollectionField> fields =
            local.fields().stream()
                .map(it ->
                    localRelations.contains(it.relationName())
                        ? it
                        : TypeComparison.merge(it, type.field(it.name()).orElse(it)))
                .toList();
        if (!fields.equals(local.fields())) {
          changes.add(local.withFields(fields, local.schema()));
        }
      }
    }
    if (!changes.isEmpty()) {
      catalog.put(changes);
    }
  }
}
