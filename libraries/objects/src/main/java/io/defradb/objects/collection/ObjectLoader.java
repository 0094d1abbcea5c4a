package io.defradb.objects.collection;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.logging.Loggers;
import io.defradb.objects.mapping.ClassMapping;
import io.defradb.objects.mapping.MappedField;
import io.defradb.objects.mapping.MappedRelation;
import io.defradb.objects.mapping.ReadCheck;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.Row;
import io.defradb.objects.spi.StoredType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** Reads the documents of a class, and creates their objects. Thread-safe. */
final class ObjectLoader<T> {
  private static final Logger LOG = Loggers.get("objects");
  private static final int LOGGED_MAX = 100;

  final ClassMapping<T> mapping;
  final Relations relations;
  private final Map<String, FieldKind> fields;
  private final ReadCheck<T> readCheck;

  /** The DocIDs of the unreadable documents that were logged. */
  private final Set<String> logged = ConcurrentHashMap.newKeySet();

  /**
   * Creates a loader.
   *
   * @param home the store from which relations are loaded later
   * @param related receives the loaders of all related classes before this loader is used
   */
  ObjectLoader(
      DocumentStore home, ClassMapping<T> mapping, Map<Class<?>, ObjectLoader<?>> related) {
    this.mapping = mapping;
    this.readCheck = new ReadCheck<>(mapping);
    this.relations = new Relations(home, mapping, related);
    this.fields = new LinkedHashMap<>(mapping.kinds());
    for (MappedRelation link : mapping.links()) {
      fields.put(link.linkField(), FieldKind.ID);
    }
  }

  /** Returns the fields to read. Those with former names can arrive with the type of a peer. */
  Map<String, FieldKind> fields(DocumentStore store) {
    if (mapping.absent().formerNames().isEmpty()) {
      return fields;
    }
    Map<String, FieldKind> all =
        new HashMap<>(store.describe(mapping.name()).map(StoredType::kinds).orElse(Map.of()));
    all.keySet().retainAll(mapping.absent().formerNames());
    mapping
        .absent()
        .aliases()
        .forEach((alias, name) -> {
          if (all.containsKey(alias)
              && mapping.fields().stream()
                  .anyMatch(it -> it.isCounter() && it.name().equals(name))) {
            throw new DefraException(
                ErrorCode.INVALID_SCHEMA,
                "a counter cannot be renamed with @JsonAlias; keep its field with @JsonProperty",
                "Field",
                alias);
          }
        });
    all.putAll(fields);
    return all;
  }

  /** Converts an ID. */
  Map<String, Value> key(Object id) {
    List<MappedField> ids = mapping.ids();
    List<?> parts = id instanceof List<?> composite ? composite : List.of(id);
    if (ids.isEmpty() || parts.size() != ids.size()) {
      throw invalidId();
    }
    Map<String, Value> key = new HashMap<>();
    for (int i = 0; i < ids.size(); i++) {
      key.put(ids.get(i).name(), ids.get(i).encode(parts.get(i)));
    }
    return key;
  }

  /** Returns the key among the values of an object. */
  Map<String, Value> keyIn(Map<String, Value> values) {
    if (mapping.ids().isEmpty()) {
      throw invalidId();
    }
    Map<String, Value> key = new HashMap<>();
    mapping.ids().forEach(id -> key.put(id.name(), values.getOrDefault(id.name(), Value.NULL)));
    return key;
  }

  private DefraException invalidId() {
    return new DefraException(
        ErrorCode.INVALID_ARGUMENT,
        mapping.ids().isEmpty()
            ? "the class has no property with @Id"
            : "an ID needs a list with a value for each @Id",
        "Collection",
        mapping.name());
  }

  Optional<String> docId(DocumentStore store, Map<String, Value> key) {
    return store.find(mapping.name(), key, Map.of()).map(Row::docId);
  }

  Optional<Loaded<T>> find(DocumentStore store, Map<String, Value> key) {
    return store.find(mapping.name(), key, fields(store)).map(row -> load(store, row));
  }

  /** Creates one object. Throws INVALID_VALUE if the document does not fit the class. */
  Loaded<T> load(DocumentStore store, Row row) {
    return load(
            store,
            List.of(row),
            Set.of(),
            unreadable -> {
              throw unreadable;
            })
        .getFirst();
  }

  /**
   * Creates the objects of the documents that fit the class, and loads the {@code included}
   * relations.
   */
  List<Loaded<T>> load(
      DocumentStore store,
      List<Row> rows,
      Set<MappedRelation> included,
      Consumer<DefraException> onUnreadable) {
    List<Row> written = new WrittenFields(new Requests(store), mapping).of(rows);
    List<Relations.Values> related = relations.of(store, rows, included, onUnreadable);
    Map<String, FieldKind> kinds = fields(store);
    List<Loaded<T>> objects = new ArrayList<>(rows.size());
    for (int i = 0; i < rows.size(); i++) {
      Row row = written.get(i);
      Relations.Values others = related.get(i);
      for (String name : mapping.absent().formerNames()) {
        Value value = row.values().getOrDefault(name, Value.NULL);
        if (!value.isNull()) {
          others
              .properties()
              .put(name, new ClassMapping.Former(kinds.getOrDefault(name, FieldKind.JSON), value));
        }
      }
      others.sources().add(row);
      try {
        var loaded =
            new Loaded<>(
                underCurrentNames(row, kinds),
                mapping.decode(row, others.properties()),
                others.sources());
        readCheck.check(loaded.row(), loaded.object());
        objects.add(loaded);
      } catch (DefraException unreadable) {
        onUnreadable.accept(unreadable);
        logOnce(row);
      }
    }
    return objects;
  }

  /** Gives each renamed property the stored value that it was read from, with its unknown parts. */
  private Row underCurrentNames(Row row, Map<String, FieldKind> kinds) {
    Row renamed = row;
    for (Map.Entry<String, String> alias : mapping.absent().aliases().entrySet()) {
      Value value = row.values().get(alias.getKey());
      if (value != null && kinds.get(alias.getKey()) == kinds.get(alias.getValue())) {
        renamed = renamed.with(Map.of(alias.getValue(), value));
      }
    }
    return renamed;
  }

  private void logOnce(Row row) {
    if (logged.size() < LOGGED_MAX && logged.add(row.docId())) {
      LOG.atWarn()
          .addKeyValue("Collection", mapping.name())
          .addKeyValue("DocID", row.docId())
          .log(
              "Queries omit a document that does not fit its class. Query.unreadable has the reason");
    }
  }

  /**
   * Returns whether a query has omitted a document, so that offsets of the database cannot be used.
   */
  boolean hasOmitted() {
    return !logged.isEmpty();
  }
}
