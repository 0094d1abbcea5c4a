package io.defradb.streams.guard;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.processor.api.ProcessingContext;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;

/** Keeps the few records that a task must remember in a state store, as JSON. */
public final class StoredValues {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final KeyValueStore<String, String> store;

  public StoredValues(ProcessingContext context, String store) {
    this.store = context.getStateStore(store);
  }

  /** Adds a store of that name to a topology. */
  public static void addStore(StreamsBuilder builder, String name) {
    builder.addStateStore(
        Stores.keyValueStoreBuilder(
                Stores.inMemoryKeyValueStore(name), Serdes.String(), Serdes.String())
            .withCachingEnabled());
  }

  public <T> T get(String key, Class<T> type, T initial) {
    String text = store.get(key);
    try {
      return text == null ? initial : JSON.readValue(text, type);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("The store " + store.name() + " cannot be read", e);
    }
  }

  public void put(String key, Object value) {
    store.put(key, JSON.valueToTree(value).toString());
  }
}
