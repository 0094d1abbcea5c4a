package io.defradb.objects.collection;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.objects.ObjectStore;
import io.defradb.objects.TypedCollection;
import io.defradb.objects.mapping.ClassMapping;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.StoredType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Stores objects in a document store. */
public record MappedStore(DocumentStore store) implements ObjectStore {
  @Override
  public <T> TypedCollection<T> collection(Class<T> type) {
    return open(type, ClassMapping.of(type));
  }

  @Override
  public <T> TypedCollection<T> collection(Class<T> type, ObjectMapper mapper) {
    return open(type, ClassMapping.of(type, mapper));
  }

  @SuppressWarnings("unchecked") // each loader is under its own class
  private <T> TypedCollection<T> open(Class<T> objectClass, ClassMapping<T> mapping) {
    List<ClassMapping<?>> mappings = mapping.withRelated();
    var setup = new TypeSetup(mappings);
    List<StoredType> types = setup.ensure(store);
    store.joined().ifPresent(scope -> scope.keepType(objectClass, () -> setup.ensure(store)));
    Map<Class<?>, ObjectLoader<?>> loaders = new HashMap<>();
    for (int i = 0; i < mappings.size(); i++) {
      loaders.put(
          mappings.get(i).type(),
          new ObjectLoader<>(
              store, mappings.get(i).withDecimals(types.get(i).decimals()), loaders));
    }
    return new MappedCollection<>(
        store, (ObjectLoader<T>) Objects.requireNonNull(loaders.get(objectClass)));
  }

  @Override
  public <R extends @Nullable Object> R inTransaction(Function<ObjectStore, R> work) {
    return Transactions.transact(store, transaction -> work.apply(new MappedStore(transaction)));
  }
}
