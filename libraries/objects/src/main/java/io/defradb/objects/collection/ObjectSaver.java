package io.defradb.objects.collection;

import io.defradb.crdt.Counter;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.logging.Loggers;
import io.defradb.objects.ToOne;
import io.defradb.objects.mapping.ClassMapping;
import io.defradb.objects.mapping.MappedField;
import io.defradb.objects.mapping.MappedRelation;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.Row;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;

/** Writes the objects of a class. Thread-safe. */
final class ObjectSaver<T> {
  private static final Logger LOG = Loggers.get("objects");

  /** The classes that show everything that their fields hold. */
  private static final Set<Class<?>> PLAIN =
      Set.of(
          String.class,
          Long.class,
          Integer.class,
          Double.class,
          Float.class,
          Boolean.class,
          byte[].class);

  private static final Value ZERO = new Value.Int(0);

  private final ObjectLoader<T> loader;
  private final ClassMapping<T> mapping;
  private final List<MappedField> counters;

  /** Whether a new object needs nothing but its values. */
  private final boolean isSelfContained;

  /** Whether a stored object can be replaced without reading it. */
  private final boolean isPlain;

  private final AtomicBoolean hasWarnedOfZero = new AtomicBoolean();

  /** An object with its values. It is new if it has no ID, or its ID was just generated. */
  private record Draft<T>(T object, Map<String, Value> values, boolean isNew) {
    Value value(String field) {
      return values.getOrDefault(field, Value.NULL);
    }
  }

  ObjectSaver(ObjectLoader<T> loader) {
    this.loader = loader;
    this.mapping = loader.mapping;
    this.counters = mapping.fields().stream().filter(MappedField::isCounter).toList();
    this.isSelfContained = mapping.relations().isEmpty() && mapping.absent().aliases().isEmpty();
    this.isPlain =
        counters.isEmpty()
            && mapping.absent().defaulted().isEmpty()
            && mapping.fields().stream()
                .allMatch(
                    it -> it.isId() || (PLAIN.contains(it.valueClass()) && !it.isCustomized()));
  }

  List<T> saveAll(DocumentStore store, Collection<? extends T> objects) {
    List<Draft<T>> drafts = objects.stream().map(this::draft).toList();
    if (isSelfContained
        && drafts.stream()
            .allMatch(it ->
                (it.isNew || (isPlain && !hasIdZero(it) && !hasUnsetValue(it)))
                    && cleared(it).isEmpty())) {
      return Transactions.run(() -> {
        store.save(
            mapping.name(), drafts.stream().map(Draft::values).toList(), !mapping.ids().isEmpty());
        return drafts.stream().map(Draft::object).toList();
      });
    }
    // An object can link to an earlier object of the same call.
    boolean isSequential = mapping.links().stream().anyMatch(it -> it.target() == mapping.type());
    return Transactions.transact(
        store,
        transaction ->
            isSequential
                ? drafts.stream().map(it -> write(transaction, List.of(it)).getFirst()).toList()
                : write(transaction, drafts));
  }

  private Draft<T> draft(T object) {
    Map<String, Value> values = mapping.encode(object);
    mapping.requireReadBack(object, values);
    loader.relations.requireOwnLists(object, values);
    return generateId(values)
        ? new Draft<>(mapping.withId(object, values), values, true)
        : new Draft<>(object, values, mapping.ids().isEmpty());
  }

  private boolean generateId(Map<String, Value> values) {
    if (mapping.ids().size() != 1) {
      return false;
    }
    MappedField id = mapping.ids().getFirst();
    Value given = values.getOrDefault(id.name(), Value.NULL);
    if (id.isGenerated() && isNothing(given)) {
      UUID random = UUID.randomUUID();
      return values.replace(
          id.name(),
          given,
          new Value.Int(
              Math.max(
                  1, (random.getMostSignificantBits() ^ random.getLeastSignificantBits()) >>> 1)));
    }
    return (id.valueClass() == UUID.class || id.valueClass() == String.class)
        && given.isNull()
        && values.replace(id.name(), given, Value.text(UUID.randomUUID().toString()));
  }

  private boolean hasIdZero(Draft<T> draft) {
    return mapping.ids().size() == 1 && draft.value(mapping.ids().getFirst().name()).equals(ZERO);
  }

  /** Returns whether a primitive is 0 or false, which must not be written to an unset field. */
  private boolean hasUnsetValue(Draft<T> draft) {
    return mapping.fields().stream()
        .anyMatch(it ->
            !it.isId()
                && it.unsetValue() != null
                && it.unsetValue().equals(it.valueIn(draft.object)));
  }

  /** Returns the nulls that need a commit, because an unset field would be read as its default. */
  private Map<String, Value> cleared(Draft<T> draft) {
    Map<String, Value> nulls = new HashMap<>();
    for (String field : mapping.absent().clearable()) {
      if (draft.value(field).isNull()) {
        nulls.put(field, Value.NULL);
      }
    }
    return nulls;
  }

  private List<T> write(DocumentStore store, List<Draft<T>> drafts) {
    Iterator<Optional<Loaded<T>>> found = findStored(store, drafts).iterator();
    Map<String, FieldKind> kinds = loader.fields(store);
    List<Map<String, Value>> documents = new ArrayList<>();
    Map<Map<String, Value>, Map<String, Value>> sequels = new LinkedHashMap<>();
    for (Draft<T> draft : drafts) {
      Loaded<T> stored = draft.isNew ? null : found.next().orElse(null);
      Map<String, Value> sequel = cleared(draft);
      documents.add(
          withAliases(
              stored == null ? create(store, draft) : replace(store, stored, draft, sequel),
              kinds));
      if (!mapping.ids().isEmpty()) {
        boolean isRepeated = sequels.put(loader.keyIn(draft.values), sequel) != null;
        if ((isRepeated || stored != null) && hasIdZero(draft)) {
          warnOfZero();
        }
      }
    }
    store.save(mapping.name(), documents, !mapping.ids().isEmpty());
    sequels.forEach((key, sequel) -> {
      if (!sequel.isEmpty()) {
        store.update(mapping.name(), loader.docId(store, key).orElseThrow(), sequel);
      }
    });
    return withRelations(store, drafts.stream().map(Draft::object).toList(), documents);
  }

  private List<Optional<Loaded<T>>> findStored(DocumentStore store, List<Draft<T>> drafts) {
    List<Optional<Row>> rows =
        store.findAll(
            mapping.name(),
            drafts.stream().filter(it -> !it.isNew).map(it -> loader.keyIn(it.values)).toList(),
            loader.fields(store));
    Iterator<Loaded<T>> objects =
        loader
            .load(
                store,
                rows.stream().flatMap(Optional::stream).toList(),
                Set.of(),
                unreadable -> {
                  throw new DefraException(
                      ErrorCode.INVALID_VALUE,
                      "save would replace an object that this version cannot read; use its version, or delete it first",
                      unreadable);
                })
            .iterator();
    return rows.stream().map(row -> row.map(_ -> objects.next())).toList();
  }

  private Map<String, Value> create(DocumentStore store, Draft<T> draft) {
    Map<String, Value> document = new HashMap<>(draft.values);
    mapping
        .links()
        .forEach(link -> document.put(link.linkField(), target(store, link, draft.object)));
    return document;
  }

  private Map<String, Value> replace(
      DocumentStore store, Loaded<T> stored, Draft<T> draft, Map<String, Value> sequel) {
    var change = new ObjectChange<>(store, loader, stored);
    for (MappedField counter : counters) {
      Value before = change.seen(counter.name());
      Value after = draft.value(counter.name());
      if (!before.equals(after) && !(isNothing(before) && isNothing(after))) {
        throw new DefraException(
            ErrorCode.INVALID_VALUE,
            "save would overwrite the increments of a counter; use update or increment",
            "Collection",
            mapping.name(),
            "Field",
            counter.name());
      }
    }
    sequel
        .keySet()
        .removeIf(field ->
            (!stored.value(field).isNull() && !mapping.absent().aliases().containsValue(field))
                || change.seen(field).isNull());
    Map<String, Value> document = new HashMap<>(draft.values);
    document.replaceAll((field, value) -> stored.value(field));
    mapping.links().forEach(link -> document.put(link.linkField(), stored.value(link.linkField())));
    document.keySet().removeAll(mapping.absent().aliases().values());
    document.putAll(loader.keyIn(draft.values));
    document.putAll(changes(store, change, draft.object, draft.values));
    counters.forEach(counter -> document.remove(counter.name()));
    return document;
  }

  /** Applies a function to a stored object, and writes the fields that it has changed. */
  T update(DocumentStore store, Loaded<T> stored, UnaryOperator<T> function) {
    var change = new ObjectChange<>(store, loader, stored);
    T changed = function.apply(stored.object());
    Map<String, Value> values = mapping.encode(changed);
    mapping.requireReadBack(changed, values);
    loader.relations.requireOwnLists(changed, values);
    Map<String, Value> changes =
        withAliases(changes(store, change, changed, values), loader.fields(store));
    for (MappedField counter : counters) {
      changes.computeIfPresent(
          counter.name(),
          (name, total) -> Counter.incrementTo(counter.kind(), stored.value(name), total));
    }
    if (!changes.isEmpty()) {
      store.update(mapping.name(), stored.row().docId(), changes);
    }

    return withRelations(store, List.of(changed), List.of(stored.row().with(changes).values()))
        .getFirst();
  }

  private Map<String, Value> changes(
      DocumentStore store, ObjectChange<T> change, T object, Map<String, Value> values) {
    Map<String, Value> changes = change.to(object, values);
    mapping.links().stream()
        .filter(link -> !change.hasSameLink(link, object) || change.renewsLink(link, object))
        .forEach(link -> changes.put(link.linkField(), target(store, link, object)));
    return changes;
  }

  /** Also writes each renamed property under its former name, which an earlier version reads. */
  private Map<String, Value> withAliases(Map<String, Value> values, Map<String, FieldKind> kinds) {
    mapping
        .absent()
        .aliases()
        .forEach((alias, field) -> {
          Value value = values.get(field);
          FieldKind kind = kinds.get(field);
          if (value != null && kind != null && kind.asStored() == kinds.get(alias)) {
            values.put(alias, value);
          } else if (value != null && !value.isNull()) {
            mapping.warnOnce(
                ("%s.%s is saved without its former name %s, because the type in this database has no"
                        + " such field of the same kind. Earlier versions do not get the value."
                        + " Keep the name with @JsonProperty instead of @JsonAlias")
                    .formatted(mapping.name(), field, alias));
          }
        });
    return values;
  }

  private Value target(DocumentStore store, MappedRelation link, T object) {
    if (!(link.property().valueIn(object) instanceof ToOne<?> target)) {
      return Value.NULL;
    }
    return Value.text(
        loader
            .relations
            .docId(store, link, target)
            .orElseThrow(() ->
                new DefraException(
                    ErrorCode.DOCUMENT_NOT_FOUND,
                    "no object has the ID of a link; save that object first",
                    "Field",
                    link.name(),
                    "ID",
                    String.valueOf(target.id()))));
  }

  /** Returns the written objects with relations that can be loaded. */
  private List<T> withRelations(
      DocumentStore store, List<T> objects, List<Map<String, Value>> documents) {
    if (mapping.relations().isEmpty()) {
      return objects;
    }
    Iterator<Relations.Values> relations =
        loader
            .relations
            .of(
                store,
                documents.stream().map(it -> new Row("", it)).toList(),
                Set.of(),
                logged -> {})
            .iterator();
    return objects.stream()
        .map(it -> mapping.withRelations(it, mapping.encode(it), relations.next().properties()))
        .toList();
  }

  static boolean isNothing(Value amount) {
    return amount.isNull() || Counter.isZero(amount);
  }

  private void warnOfZero() {
    if (hasWarnedOfZero.compareAndSet(false, true)) {
      LOG.atWarn()
          .addKeyValue("Collection", mapping.name())
          .log(
              "A save has overwritten the object with the ID 0. To get a new ID instead, add @GeneratedId");
    }
  }
}
