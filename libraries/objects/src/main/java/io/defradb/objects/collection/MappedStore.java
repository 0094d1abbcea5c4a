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
    return open(ClassMapping.of(type));
  }

  @Override
  public <T> TypedCollection<T> collection(Class<T> type, ObjectMapper mapper) {
    return open(ClassMapping.of(type, mapper));
  }

  private <T> TypedCollection<T> open(ClassMapping<T> mapping) {
    StoredType type = new TypeSetup(mapping).ensure(store);
    return new MappedCollection<>(store, mapping.withDecimals(type.decimals()));
  }

  @Override
  public <R extends @Nullable Object> R inTransaction(Function<ObjectStore, R> work) {
    return Retries.transact(store, transaction -> work.apply(new MappedStore(transaction)));
  }
}
