package io.defradb.objects.collection;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.Conflict;
import io.defradb.objects.Property;
import io.defradb.objects.StaleObjectException;
import io.defradb.objects.TypedCollection;
import io.defradb.objects.Watch;
import io.defradb.objects.mapping.MappedField;
import io.defradb.objects.mapping.MappedRelation;
import io.defradb.objects.mapping.TypeText;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.Row;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads and writes single objects of a collection. */
final class MappedCollection<T> extends MappedQuery<T> implements TypedCollection<T> {
  private final ObjectSaver<T> saver;

  MappedCollection(DocumentStore store, ObjectLoader<T> loader) {
    super(
        store,
        loader,
        new QueryPlan<>(List.of(), List.of(), Set.of(), 0, QueryPlan.UNLIMITED),
        false);
    this.saver = new ObjectSaver<>(loader);
  }

  @Override
  public String name() {
    return mapping.name();
  }

  @Override
  public String sdl() {
    return mapping.withRelated().stream()
        .map(TypeText::type)
        .sorted()
        .collect(Collectors.joining("\n"));
  }

  @Override
  @SuppressWarnings("unchecked") // filters check their operands against the field
  public <V extends @Nullable Object> Property<T, V> property(String path) {
    Property<T, @Nullable Object> getter =
        mapping.relations().stream()
                .map(MappedRelation::property)
                .filter(it -> it.name().equals(path))
                .findAny()
                .orElseGet(() -> mapping.field(path))
            ::valueIn;
    return Property.named(path, (Property<T, V>) getter);
  }

  @Override
  public T save(T object) {
    return saveAll(List.of(object)).getFirst();
  }

  @Override
  public List<T> saveAll(Collection<? extends T> objects) {
    return saver.saveAll(store, objects);
  }

  @Override
  public T saveIfUnchanged(T read, T changed) {
    if (read == changed && !mapping.type().isRecord()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the object that was read is the changed instance; read it twice, or use update");
    }
    Map<String, Value> key = loader.keyIn(mapping.encode(read));
    return Transactions.transact(
        store,
        transaction ->
            saver.update(
                transaction,
                loader
                    .find(transaction, key)
                    .filter(
                        stored -> new ObjectChange<>(transaction, loader, stored).isStateOf(read))
                    .orElseThrow(() -> new StaleObjectException(name())),
                _ -> changed));
  }

  @Override
  public Optional<T> get(Object id) {
    return loader.find(store, loader.key(id)).map(Loaded::object);
  }

  @Override
  public T update(Object id, UnaryOperator<T> change) {
    return Transactions.transact(
        store,
        transaction ->
            saver.update(
                transaction,
                findMerged(transaction, loader.key(id))
                    .orElseThrow(() -> notFound(transaction, id)),
                change));
  }

  /** Does the resolver's pending work first, so that a change applies to the edits of all sides. */
  private Optional<Loaded<T>> findMerged(DocumentStore transaction, Map<String, Value> key) {
    return transaction.isMerging(name())
        ? loader
            .docId(transaction, key)
            .flatMap(docId -> new ConflictMerger(transaction, loader).resolve(docId, Set.of()))
            .map(row -> loader.load(transaction, row))
        : loader.find(transaction, key);
  }

  @Override
  public void increment(Object id, Property<T, ? extends @Nullable Number> counter, Number amount) {
    add(
        counter,
        amount,
        (transaction, fields) ->
            transaction
                .find(name(), loader.key(id), fields)
                .orElseThrow(() -> notFound(transaction, id)));
  }

  @Override
  public void incrementOrCreate(
      T initial, Property<T, ? extends @Nullable Number> counter, Number amount) {
    Map<String, Value> values = mapping.encode(initial);
    for (MappedField field : mapping.fields()) {
      Value value = values.getOrDefault(field.name(), Value.NULL);
      if ((field.isCounter() && !ObjectSaver.isNothing(value))
          || (field.isId() && value.isNull())
          || (field.isGenerated() && ObjectSaver.isNothing(value))) {
        throw new DefraException(
            ErrorCode.INVALID_ARGUMENT,
            "the initial object needs an ID, and counters of 0",
            "Field",
            field.name());
      }
    }
    Map<String, Value> key = loader.keyIn(values);
    add(
        counter,
        amount,
        (transaction, fields) ->
            transaction
                .find(name(), key, fields)
                .orElseGet(() -> {
                  saver.saveAll(transaction, List.of(initial));
                  return transaction.find(name(), key, fields).orElseThrow();
                }));
  }

  private void add(
      Property<T, ?> counter,
      Number amount,
      BiFunction<DocumentStore, Map<String, FieldKind>, Row> find) {
    MappedField field = mapping.field(counter);
    if (!field.isCounter()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the property is not a @Counter; use update",
          "Field",
          field.name());
    }
    Value increment = ValueConverter.EXACT.field(field.name(), field.kind(), amount);
    Transactions.transact(
        store,
        transaction -> {
          loader.fields(transaction); // rejects a renamed counter
          Row row = find.apply(transaction, Map.of(field.name(), field.kind()));
          requireRange(field, row, increment);
          transaction.update(name(), row.docId(), Map.of(field.name(), increment));
          return row;
        });
  }

  /** Rejects an increment after which the class could not read its object. */
  private static void requireRange(MappedField counter, Row row, Value increment) {
    long before = row.values().get(counter.name()) instanceof Value.Int stored ? stored.value() : 0;
    if (counter.valueClass() == Integer.class
        && increment instanceof Value.Int amount
        && (int) (before + amount.value()) != before + amount.value()) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          "the counter would exceed an int; use a long",
          "Field",
          counter.name());
    }
  }

  @Override
  public boolean delete(Object id) {
    return Transactions.transact(
        store,
        transaction -> {
          Optional<String> docId = loader.docId(transaction, loader.key(id));
          docId.ifPresentOrElse(
              found -> transaction.delete(name(), found),
              () -> transaction.requireNotEvicted(name(), loader.key(id)));
          return docId.isPresent();
        });
  }

  @Override
  public Watch onConflict(
      Consumer<? super Conflict<T>> listener, Consumer<? super RuntimeException> onFailure) {
    return new ConflictWatch<>(store, loader, false, listener, onFailure).start();
  }

  @Override
  public Watch mergeConflicts() {
    return new ConflictWatch<>(store, loader, true, null, logged -> {}).start();
  }

  @Override
  public Watch mergeConflicts(Consumer<? super Conflict<T>> onUnresolved) {
    return new ConflictWatch<>(store, loader, true, onUnresolved, logged -> {}).start();
  }

  private DefraException notFound(DocumentStore transaction, Object id) {
    transaction.requireNotEvicted(name(), loader.key(id));
    return new DefraException(
        ErrorCode.DOCUMENT_NOT_FOUND, "no object has this ID", "Collection", name(), "ID", id);
  }
}
