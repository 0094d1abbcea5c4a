package io.defradb.objects.collection;

import io.defradb.crdt.Counter;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.Conflict;
import io.defradb.objects.Property;
import io.defradb.objects.TypedCollection;
import io.defradb.objects.Watch;
import io.defradb.objects.mapping.ClassMapping;
import io.defradb.objects.mapping.MappedField;
import io.defradb.objects.mapping.TypeText;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.Row;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads and writes single objects of a collection. */
final class MappedCollection<T> extends MappedQuery<T> implements TypedCollection<T> {
  private final List<MappedField> counters;

  MappedCollection(DocumentStore store, ClassMapping<T> mapping) {
    super(store, mapping, List.of(), List.of(), 0, UNLIMITED);
    this.counters = mapping.fields().stream().filter(MappedField::isCounter).toList();
  }

  @Override
  public String name() {
    return mapping.name();
  }

  @Override
  public String sdl() {
    return TypeText.type(mapping);
  }

  @Override
  @SuppressWarnings("unchecked") // filters check their operands against the field
  public <V extends @Nullable Object> Property<T, V> property(String path) {
    Property<T, @Nullable Object> getter = mapping.field(path)::valueIn;
    return Property.named(path, (Property<T, V>) getter);
  }

  @Override
  public T save(T object) {
    return saveAll(List.of(object)).get(0);
  }

  @Override
  public List<T> saveAll(Collection<? extends T> objects) {
    List<T> saved = new ArrayList<>();
    List<Map<String, Value>> documents = new ArrayList<>();
    for (T object : objects) {
      Map<String, Value> values = mapping.encode(object);
      saved.add(generateId(values) ? mapping.withId(object, values) : object);
      documents.add(values);
    }
    boolean hasId = !mapping.ids().isEmpty();
    Function<DocumentStore, List<T>> write =
        target -> {
          target.save(name(), documents, hasId);
          return Collections.unmodifiableList(saved);
        };
    if (!hasId || counters.isEmpty()) {
      return Retries.run(() -> write.apply(store));
    }
    return Retries.transact(
        store,
        transaction -> {
          documents.forEach(values -> requireSameCounters(transaction, values));
          return write.apply(transaction);
        });
  }

  private boolean generateId(Map<String, Value> values) {
    if (mapping.ids().size() != 1) {
      return false;
    }
    MappedField id = mapping.ids().get(0);
    return (id.valueClass() == UUID.class || id.valueClass() == String.class)
        && value(values, id).isNull()
        && values.replace(id.name(), Value.NULL, Value.text(UUID.randomUUID().toString()));
  }

  private void requireSameCounters(DocumentStore transaction, Map<String, Value> values) {
    Map<String, Value> key = new HashMap<>();
    mapping.ids().forEach(id -> key.put(id.name(), value(values, id)));
    Map<String, Value> stored =
        transaction.find(name(), key, mapping.kinds()).map(Row::values).orElse(values);
    for (MappedField counter : counters) {
      Value before = value(stored, counter);
      Value after = value(values, counter);
      if (!before.equals(after) && !(isNothing(before) && isNothing(after))) {
        throw new DefraException(
            ErrorCode.INVALID_VALUE,
            "save would overwrite the increments of a counter; use update or increment",
            "Collection",
            name(),
            "Field",
            counter.name());
      }
    }
  }

  private static boolean isNothing(Value amount) {
    return amount.isNull() || Counter.isZero(amount);
  }

  @Override
  public Optional<T> get(Object id) {
    return find(store, id, mapping.kinds()).map(mapping::decode);
  }

  @Override
  public T update(Object id, UnaryOperator<T> change) {
    return Retries.transact(
        store,
        transaction -> {
          Row row = find(transaction, id, mapping.kinds()).orElseThrow(() -> notFound(id));
          T object = mapping.decode(row);
          Map<String, Value> before =
              mapping.encode(object); // the function may change a bean itself
          T changed = change.apply(object);
          Map<String, Value> changes = mapping.encode(changed);
          changes.entrySet().removeAll(before.entrySet());
          for (MappedField counter : counters) {
            changes.computeIfPresent(
                counter.name(),
                (name, total) ->
                    Counter.incrementTo(counter.kind(), value(before, counter), total));
          }
          if (!changes.isEmpty()) {
            transaction.update(name(), row.docId(), changes);
          }
          return changed;
        });
  }

  @Override
  public void increment(Object id, Property<T, ? extends @Nullable Number> counter, Number amount) {
    MappedField field = mapping.field(counter);
    if (!field.isCounter()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the property is not a @Counter; use update",
          "Field",
          field.name());
    }
    Value increment = ValueConverter.EXACT.field(field.name(), field.kind(), amount);
    Retries.transact(
        store,
        transaction -> {
          Row row = find(transaction, id, Map.of()).orElseThrow(() -> notFound(id));
          transaction.update(name(), row.docId(), Map.of(field.name(), increment));
          return row;
        });
  }

  @Override
  public boolean delete(Object id) {
    return Retries.transact(
        store,
        transaction -> {
          Optional<Row> row = find(transaction, id, Map.of());
          row.ifPresent(found -> transaction.delete(name(), found.docId()));
          return row.isPresent();
        });
  }

  @Override
  public Watch onConflict(
      Consumer<? super Conflict<T>> listener, Consumer<? super RuntimeException> onFailure) {
    return new ConflictWatch<>(store, mapping, listener, onFailure).start();
  }

  private Optional<Row> find(DocumentStore source, Object id, Map<String, FieldKind> fields) {
    List<MappedField> ids = mapping.ids();
    List<?> parts = id instanceof List<?> composite ? composite : List.of(id);
    if (ids.isEmpty() || parts.size() != ids.size()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          ids.isEmpty()
              ? "the class has no property with @Id"
              : "an ID needs a list with a value for each @Id",
          "Collection",
          name());
    }
    Map<String, Value> key = new HashMap<>();
    for (int i = 0; i < ids.size(); i++) {
      key.put(ids.get(i).name(), ids.get(i).encode(parts.get(i)));
    }
    return source.find(name(), key, fields);
  }

  private static Value value(Map<String, Value> values, MappedField field) {
    return values.getOrDefault(field.name(), Value.NULL);
  }

  private DefraException notFound(Object id) {
    return new DefraException(
        ErrorCode.DOCUMENT_NOT_FOUND, "no object has this ID", "Collection", name(), "ID", id);
  }
}
