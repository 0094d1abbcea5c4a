package io.defradb.schema;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Gives a version the relations that its SDL would have: by the names of their types, and each with
 * a name. Versions in this form can be printed, and compared although their IDs differ.
 */
public final class NamedRelations {
  private final Map<String, CollectionVersion> byId = new HashMap<>();

  /** Takes a version of each collection to which relations can lead. */
  public NamedRelations(Collection<CollectionVersion> collections) {
    collections.forEach(it -> byId.put(it.collectionId(), it));
  }

  /** Returns the fields without {@code _docID} and the keys of relations, which SDL implies. */
  public static List<CollectionField> writtenFields(CollectionVersion type) {
    Set<String> implied = new HashSet<>(Set.of("_docID"));
    type.fields().stream()
        .filter(it -> it.kind().isRelation() && !it.kind().isArray())
        .forEach(it -> implied.add(RelationSides.keyName(it.name())));
    return type.fields().stream().filter(it -> !implied.contains(it.name())).toList();
  }

  public CollectionVersion of(CollectionVersion type) {
    return type.withFields(
        type.fields().stream().map(it -> named(type, it)).toList(), type.schema());
  }

  private CollectionField named(CollectionVersion host, CollectionField field) {
    CollectionVersion target = field.kind().target(host.collectionId()).map(byId::get).orElse(null);
    if (target == null) {
      return field;
    }
    CollectionField named =
        field.with(new SchemaFieldKind.Named(target.name(), field.kind().isArray()), null);
    if (field.relationName() != null) {
      return named;
    }
    // A patch adds a link without a name. In SDL, the usual name would pair it with a field that
    // leads back.
    String usual = RelationSides.defaultName(host.name(), target.name());
    boolean isTaken =
        target.fields().stream()
            .filter(it -> !it.equals(field) && RelationSides.leadsTo(target, it, host))
            .anyMatch(it -> it.relationName() == null || usual.equals(it.relationName()));
    return named.inRelation(isTaken ? host.name() + "_" + field.name() : usual);
  }
}
