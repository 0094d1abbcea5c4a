package io.defradb.objects;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.collection.MappedStore;
import io.defradb.objects.mapping.ClassMapping;
import io.defradb.objects.mapping.MappedField;
import io.defradb.objects.spi.ChangeReader;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.Row;
import io.defradb.objects.spi.StoredType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Records what typed collections request, and returns prepared rows. The database lies above this
 * module, and its tests run the same collections on real stores.
 */
final class RecordingStore implements DocumentStore {
  final List<String> schemaChanges = new ArrayList<>();
  final List<String> requests = new ArrayList<>();
  final List<Object> filters = new ArrayList<>();
  final List<Map<String, Value>> writes = new ArrayList<>();
  final List<String> deletions = new ArrayList<>();
  final Queue<ErrorCode> writeFailures = new ArrayDeque<>();

  /** The response to every query. */
  List<Map<String, ?>> rows = List.of();

  /** The document that every key finds. */
  @Nullable Row found;

  private final String name;
  private final StoredType type;

  /** Creates a store whose only type has the fields and the key of a class, without indexes. */
  RecordingStore(Class<?> stored) {
    ClassMapping<?> mapping = ClassMapping.of(stored);
    this.name = mapping.name();
    this.type = StoredType.withKey(mapping.ids().stream().map(MappedField::name).toList());
    mapping.fields().forEach(field -> type.addField(field.name(), field.kind(), field.isCounter()));
  }

  <T> TypedCollection<T> open(Class<T> objects) {
    return new MappedStore(this).collection(objects);
  }

  @Override
  public Optional<StoredType> describe(String collection) {
    boolean exists = collection.equals(name) || !schemaChanges.isEmpty();
    return exists ? Optional.of(type) : Optional.empty();
  }

  @Override
  public void addSchema(String sdl) {
    schemaChanges.add(sdl);
  }

  @Override
  public void createIndex(String collection, String field, boolean isUnique) {
    schemaChanges.add((isUnique ? "unique index " : "index ") + field);
  }

  @Override
  public Map<?, ?> query(String request, Map<String, ?> variables) {
    requests.add(request);
    filters.add(variables.get("filter"));
    return Map.of(name, rows, "_count", rows.size());
  }

  @Override
  public Optional<Row> find(
      String collection, Map<String, Value> key, Map<String, FieldKind> fields) {
    return Optional.ofNullable(found);
  }

  @Override
  public void save(String collection, List<Map<String, Value>> documents, boolean isUpsert) {
    documents.forEach(this::write);
  }

  @Override
  public void update(String collection, String docId, Map<String, Value> changes) {
    write(changes);
  }

  private void write(Map<String, Value> values) {
    if (!writeFailures.isEmpty()) {
      throw new DefraException(writeFailures.remove(), "in a test");
    }
    writes.add(Map.copyOf(values));
  }

  @Override
  public void delete(String collection, String docId) {
    deletions.add(docId);
  }

  @Override
  public <R extends @Nullable Object> R transact(Function<DocumentStore, R> work) {
    return work.apply(this);
  }

  @Override
  public ChangeReader changes(String collection, boolean isOfConflicts) {
    throw new IllegalStateException("this store has no feed");
  }
}
