package io.defradb.connect.source.record;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.connect.source.settings.EventFormat;
import io.defradb.connect.source.settings.FieldMask;
import io.defradb.connect.source.settings.FieldMasks;
import io.defradb.connect.source.settings.LogicalTyping;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.document.FieldKind;
import io.defradb.document.LogicalType;
import io.defradb.error.DefraException;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the Kafka Connect schemas that change events use for each version of a DefraDB
 * collection. Safe for use by many threads; the first caller for a version waits for the node.
 */
public final class VersionSchemas {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final SourceSettings settings;
  private final Function<String, CollectionDescription> descriptions;
  private final Function<String, CollectionDescription> currentDescriptions;
  private final Map<String, EventSchemas> known = new ConcurrentHashMap<>();
  private final Map<String, TypedRows> typed = new ConcurrentHashMap<>();

  /** Creates a cache for versions whose logical types never change. */
  public VersionSchemas(
      SourceSettings settings, Function<String, CollectionDescription> descriptions) {
    this(settings, descriptions, descriptions);
  }

  /**
   * @param descriptions supplies collection versions by ID, from a cache; must be thread-safe
   * @param currentDescriptions does the same without a cache
   */
  public VersionSchemas(
      SourceSettings settings,
      Function<String, CollectionDescription> descriptions,
      Function<String, CollectionDescription> currentDescriptions) {
    this.currentDescriptions = currentDescriptions;
    this.settings = settings;
    this.descriptions = descriptions;
  }

  /** Returns the schemas of a version. Exceptions of {@code descriptions} are passed on. */
  public EventSchemas of(String schemaVersionId) {
    EventSchemas found = known.get(schemaVersionId);
    return found == null ? make(schemaVersionId) : found;
  }

  /** Returns the conversion of a version's rows to their logical types, as they were last read. */
  TypedRows typed(String schemaVersionId, LogicalTyping typing) {
    return typed.computeIfAbsent(
        schemaVersionId, id -> TypedRows.of(of(id), descriptions.apply(id).logicalTypes(), typing));
  }

  /** Reads the logical types of a version from the node, because they may have been widened. */
  TypedRows retyped(String schemaVersionId, LogicalTyping typing) {
    try {
      Map<String, LogicalType> types = currentDescriptions.apply(schemaVersionId).logicalTypes();
      TypedRows rows = TypedRows.of(of(schemaVersionId), types, typing);
      typed.put(schemaVersionId, rows);
      return rows;
    } catch (DefraException e) { // The caller is inside a transaction, which it cannot repeat.
      throw new ConnectException(
          "The logical types could not be read again: restart the task. " + e.getMessage(), e);
    }
  }

  /** Returns whether the field lists allow a field's values to be sent. */
  public boolean isSent(String schemaVersionId, String field) {
    return descriptions.apply(schemaVersionId).isSent(field, settings.filter());
  }

  /** Masks the JSON of a field's value in the same way as the field in a row. */
  @Nullable String masked(String schemaVersionId, String field, @Nullable String json) {
    CollectionDescription collection = descriptions.apply(schemaVersionId);
    FieldMask mask = collection.mask(field, settings.eventFormat().masks());
    if (mask == null || json == null || json.equals("null")) {
      return json;
    }
    try (JsonParser parser = JSON.createParser(json)) {
      FieldKind kind = collection.fields().getOrDefault(field, FieldKind.JSON);
      boolean isList = parser.nextToken() == JsonToken.START_ARRAY && kind.element() != null;
      boolean isText = parser.currentToken().isScalarValue() && kind.element() == null;
      return JSON.writeValueAsString(
          RowReader.masked(isList || isText ? kind : FieldKind.JSON, mask, parser));
    } catch (IOException e) {
      throw new ConnectException("the node has sent invalid JSON for a conflict of " + field);
    }
  }

  boolean emptiesNullLists() {
    return settings.omissions().emptiesNullLists();
  }

  /** Returns the format of values. */
  EventFormat eventFormat() {
    return settings.eventFormat();
  }

  private synchronized EventSchemas make(String schemaVersionId) {
    EventSchemas found = known.get(schemaVersionId);
    if (found == null) {
      FieldRules.check(
          settings,
          descriptions.apply(schemaVersionId),
          (key, clause) -> {
            throw new ConnectException(FieldMasks.withoutSalt(key) + " " + clause);
          });
      CollectionDescription collection =
          descriptions.apply(schemaVersionId).only(settings.filter());
      found =
          EventSchemas.of(settings.topic(collection.name()), settings.eventFormat(), collection);
      known.put(schemaVersionId, found);
    }
    return found;
  }
}
