package io.defradb.connect.source.record;

import io.defradb.connect.source.settings.EventFormat;
import io.defradb.connect.source.settings.SourceSettings;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * A cache of the Kafka Connect schemas that change events use for each version of a DefraDB
 * collection. Safe for use by many threads; the first caller for a version waits for the node.
 */
public final class VersionSchemas {
  private final SourceSettings settings;
  private final Function<String, CollectionDescription> descriptions;
  private final Map<String, EventSchemas> known = new ConcurrentHashMap<>();

  /**
   * @param descriptions supplies collection versions by ID, from a cache; must be thread-safe
   */
  public VersionSchemas(
      SourceSettings settings, Function<String, CollectionDescription> descriptions) {
    this.settings = settings;
    this.descriptions = descriptions;
  }

  /** Returns the schemas of a version. Exceptions of {@code descriptions} are passed on. */
  public EventSchemas of(String schemaVersionId) {
    EventSchemas found = known.get(schemaVersionId);
    return found == null ? make(schemaVersionId) : found;
  }

  /** Returns whether the field lists allow a field's values to be sent. */
  public boolean isSent(String schemaVersionId, String field) {
    return descriptions.apply(schemaVersionId).isSent(field, settings.filter());
  }

  /** Returns the format of values. */
  EventFormat eventFormat() {
    return settings.eventFormat();
  }

  private synchronized EventSchemas make(String schemaVersionId) {
    EventSchemas found = known.get(schemaVersionId);
    if (found == null) {
      CollectionDescription collection =
          descriptions.apply(schemaVersionId).only(settings.filter());
      found =
          EventSchemas.of(settings.topic(collection.name()), settings.eventFormat(), collection);
      known.put(schemaVersionId, found);
    }
    return found;
  }
}
