package io.defradb.connect.sink.mapping;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.crdt.CrdtType;
import io.defradb.document.FieldKind;
import io.defradb.document.LogicalType;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The parts of a DefraDB collection's schema that the Kafka sink needs to convert records: field
 * types, counters and generated fields.
 *
 * @param kinds types of the fields
 * @param counters fields that add up written values
 * @param generated fields that the node derives from others, such as embeddings of a text
 * @param decimals String fields that the node treats as numbers
 * @param logicalTypes the types that limit the values of fields
 */
public record CollectionSchema(
    String name,
    Map<String, FieldKind> kinds,
    Set<String> counters,
    Set<String> generated,
    Set<String> decimals,
    Map<String, LogicalType> logicalTypes) {
  /** The field in which the node counts the generations of a recreated key, if its type is Int. */
  public static final String GENERATION = "generation";

  public CollectionSchema {
    kinds = Map.copyOf(kinds);
    counters = Set.copyOf(counters);
    generated = Set.copyOf(generated);
    decimals = Set.copyOf(decimals);
    logicalTypes = Map.copyOf(logicalTypes);
  }

  /** Creates a schema without decimal fields and logical types. */
  public CollectionSchema(
      String name, Map<String, FieldKind> kinds, Set<String> counters, Set<String> generated) {
    this(name, kinds, counters, generated, Set.of(), Map.of());
  }

  /** Creates a schema without generated fields. */
  public CollectionSchema(String name, Map<String, FieldKind> kinds, Set<String> counters) {
    this(name, kinds, counters, Set.of());
  }

  /**
   * Parses a collection's description: {@code {"version":{"VectorEmbeddings":[{"FieldName"}]},
   * "schema":{"Name","Fields":[{"Name","Kind","Typ"}]}}}.
   */
  public static CollectionSchema parse(JsonNode description) {
    JsonNode schema = description.get("schema");
    Map<String, FieldKind> kinds = new HashMap<>();
    Set<String> counters = new HashSet<>();
    for (JsonNode field : schema.get("Fields")) {
      String name = field.get("Name").asText();
      FieldKind kind =
          field.get("Kind").isInt() ? FieldKind.byNumber(field.get("Kind").asInt()) : null;
      if (kind != null && !name.equals("_docID")) {
        kinds.put(name, kind);
      }
      if (CrdtType.byNumber(field.get("Typ").asInt()).filter(CrdtType::isCounter).isPresent()) {
        counters.add(name);
      }
    }
    Set<String> generated = new HashSet<>();
    for (JsonNode embedding : description.at("/version/VectorEmbeddings")) {
      generated.add(embedding.path("FieldName").asText());
    }
    Set<String> decimals = new HashSet<>();
    description.at("/version/Decimals").forEach(field -> decimals.add(field.asText()));
    Map<String, LogicalType> types = new HashMap<>();
    for (JsonNode field : description.at("/version/LogicalTypes")) {
      types.put(field.path("Name").asText(), LogicalType.parse(field.path("Type").asText()));
    }
    return new CollectionSchema(
        schema.get("Name").asText(), kinds, counters, generated, decimals, types);
  }

  /** Returns the schema with further fields. */
  CollectionSchema with(Map<String, FieldKind> more) {
    Map<String, FieldKind> all = new HashMap<>(kinds);
    all.putAll(more);
    return new CollectionSchema(name, all, counters, generated, decimals, logicalTypes);
  }

  /** Returns the schema with other logical types. */
  CollectionSchema withTypes(Map<String, LogicalType> types) {
    return new CollectionSchema(name, kinds, counters, generated, decimals, types);
  }

  boolean has(String field) {
    return kinds.containsKey(field);
  }

  /**
   * Returns whether the collection has only a key, as when it was created as the target of a
   * relation.
   *
   * @param key the fields of the key; empty if they are unknown, so that only a single field counts
   */
  public boolean mayBeOnlyReferred(Collection<String> key) {
    return hasGenerations()
        && kinds.size() == Math.max(1, key.size()) + 1
        && kinds.keySet().containsAll(key);
  }

  boolean hasGenerations() {
    return kinds.get(GENERATION) == FieldKind.INT && !counters.contains(GENERATION);
  }

  FieldKind require(String field) {
    FieldKind kind = kinds.get(field);
    if (kind == null) {
      throw new UnmappableRecordException(
          "the collection has no such field: add it, or set schema.evolution=basic;"
              + " field.exclude.list leaves it out",
          Map.of("Collection", name, "Field", field));
    }
    return kind;
  }
}
