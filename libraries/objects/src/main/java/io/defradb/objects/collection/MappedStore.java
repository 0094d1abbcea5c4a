package io.defradb.objects.collection;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.objects.ObjectStore;
import io.defradb.objects.TypedCollection;
import io.defradb.objects.mapping.ClassMapping;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.StoredType;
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

  private <T> TypedCollection<T> open(Class<T> objectClass, ClassMapping<T> mapping) {
    var setup = new TypeSetup(mapping);
    StoredType type = setup.ensure(store);
    store.joined().ifPresent(scope -> scope.keepType(objectClass, () -> setup.ensure(store)));
    return new MappedCollection<>(store, mapping.withDecimals(type.decimals()));
  }

  @Override
  public <R extends @Nullable Object> R inTransaction(Function<ObjectStore, R> work) {
    return Retries.transact(store, transaction -> work.apply(new MappedStore(transaction)));
  }
}
