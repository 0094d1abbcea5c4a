package io.defradb.schema.rule;

import io.defradb.schema.CollectionDescription;
import io.defradb.schema.Schema;
import io.defradb.schema.SchemaFieldKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The set of all current or all proposed collection definitions that schema validation rules
 * inspect, with lookups by name and ID. Among equal names the last one counts. A relation leads to
 * the active version of its target.
 */
final class Definitions {
  private final Map<String, Definition> firstByName = new HashMap<>();
  private final List<Definition> collections = new ArrayList<>();
  private final Map<String, Definition> byName = new LinkedHashMap<>();
  private final Map<String, Definition> byRoot = new HashMap<>();
  private final Map<String, Definition> byVersionId = new HashMap<>();
  private final Map<String, Schema> schemasByName = new LinkedHashMap<>();

  Definitions(List<Definition> all) {
    for (Definition definition : all) {
      firstByName.putIfAbsent(definition.version().name(), definition);
      byName.put(definition.version().name(), definition);
      byRoot.merge(
          definition.schema().root(),
          definition,
          (one, next) -> one.version().isActive() ? one : next);
      schemasByName.put(definition.schema().name(), definition.schema());
      if (!definition.version().versionId().isEmpty()) {
        byVersionId.put(definition.version().versionId(), definition);
        collections.add(definition);
      }
    }
  }

  /** Returns the definitions with a version ID, in order. */
  List<Definition> collections() {
    return collections;
  }

  Collection<Definition> byName() {
    return byName.values();
  }

  Collection<Schema> schemas() {
    return schemasByName.values();
  }

  @Nullable Schema schema(String name) {
    return schemasByName.get(name);
  }

  @Nullable CollectionDescription version(String versionId) {
    Definition definition = byVersionId.get(versionId);
    return definition == null ? null : definition.version();
  }

  /** Returns the definition that a relation of {@code host} refers to; null if there is none. */
  @Nullable Definition target(Definition host, SchemaFieldKind kind) {
    return switch (kind) {
      case SchemaFieldKind.Named named -> firstByName.get(named.name());
      case SchemaFieldKind.CollectionRef ref -> byRoot.get(ref.root());
      case SchemaFieldKind.SelfRef(String relativeId, _) -> {
        String root = host.schema().root();
        int dash = root.indexOf('-');
        String set = dash < 0 ? root : root.substring(0, dash);
        yield relativeId.isEmpty() ? host : byRoot.get(set + "-" + relativeId);
      }
      case SchemaFieldKind.Scalar _, SchemaFieldKind.Unknown _ -> null;
    };
  }

  /** Returns whether a field of {@code from} is a relation to {@code to}. */
  boolean leadsTo(Definition from, CollectionDescription.Field field, Definition to) {
    Definition found = field.kind() == null ? null : target(from, field.kind());
    return found != null && found.version().name().equals(to.version().name());
  }

  /** Returns the field of {@code target} that leads back to a relation field of {@code host}. */
  CollectionDescription.@Nullable Field otherSide(
      Definition host, CollectionDescription.Field field, Definition target) {
    boolean isSelf = target.version().name().equals(host.version().name());
    for (CollectionDescription.Field other : target.version().fields()) {
      if (Objects.equals(other.relationName(), field.relationName())
          && leadsTo(target, other, host)
          && !(isSelf && other.name().equals(field.name()))) {
        return other;
      }
    }
    return null;
  }
}
