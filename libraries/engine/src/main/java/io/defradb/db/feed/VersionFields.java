package io.defradb.db.feed;

import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.db.feed.FeedQuery.Detail;
import io.defradb.db.log.LogEntry;
import io.defradb.document.FieldKind;
import io.defradb.document.JsonWriter;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.SchemaFieldKind;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes a document's field values as JSON for the change feed, with the field types and
 * pre-encoded field names of one collection schema version.
 *
 * @param kinds of its scalar fields
 * @param names of the same fields, encoded as JSON member names
 * @param members JSON members that identify the version in an entry
 * @param briefMembers the same for {@link Detail#BRIEF}
 */
record VersionFields(
    CollectionVersion version,
    Map<String, FieldKind> kinds,
    Map<String, byte[]> names,
    byte[] members,
    byte[] briefMembers) {

  static VersionFields of(CollectionVersion version) {
    var kinds = new HashMap<String, FieldKind>();
    for (CollectionField field : version.fields()) {
      if (field.kind() instanceof SchemaFieldKind.Scalar scalar) {
        kinds.put(field.name(), scalar.kind());
      }
    }
    var names = new HashMap<String, byte[]>();
    kinds.keySet().forEach(name -> names.put(name, new JsonWriter().name(name).toBytes()));
    return new VersionFields(
        version, kinds, names, members(version, Detail.FULL), members(version, Detail.BRIEF));
  }

  private static byte[] members(CollectionVersion version, Detail detail) {
    var members = new JsonWriter().name("collection").string(version.name());
    if (detail == Detail.FULL) {
      members.name("collectionID").string(version.collectionId());
    }
    return members.name("schemaVersionID").string(version.versionId()).toBytes();
  }

  /**
   * Returns the version in which to show a change: the active one if an image has a field that this
   * version lacks. A peer with an older schema changes such documents.
   */
  VersionFields covering(EntryImages images, Catalog catalog) {
    CollectionVersion active = catalog.activeById(version.collectionId()).orElse(version);
    boolean isCovered =
        active.versionId().equals(version.versionId())
            || covers(images.after(), active) && covers(images.before(), active);
    return isCovered ? this : of(active);
  }

  private boolean covers(@Nullable SortedMap<String, Bytes> image, CollectionVersion active) {
    return image == null
        || active.fields().stream()
            .map(CollectionField::name)
            .allMatch(name -> kinds.containsKey(name) || !image.containsKey(name));
  }

  /** Writes an object from value CBOR by name; JSON null for {@code null}. */
  void write(JsonWriter json, @Nullable SortedMap<String, Bytes> fields) {
    if (fields == null) {
      json.nullValue();
      return;
    }
    json.beginObject();
    fields.forEach((name, cbor) -> {
      FieldKind kind = kinds.get(name);
      byte[] member = names.get(name);
      if (kind != null && member != null) {
        json.name(member).writeCbor(kind, cbor.unsafeArray(), 0, cbor.length());
      }
    });
    json.endObject();
  }

  /** Writes one value; JSON null for a field that the version does not have. */
  void write(JsonWriter json, String name, Bytes cbor) {
    FieldKind kind = kinds.get(name);
    if (kind == null) {
      json.nullValue();
    } else {
      json.writeCbor(kind, cbor.unsafeArray(), 0, cbor.length());
    }
  }

  /** Caches versions by ID. Not thread-safe. */
  static final class Cache {
    private final Map<String, VersionFields> known = new HashMap<>();

    /**
     * Returns the entry's {@link EntryVersion}, or {@code null} if this node does not know the
     * collection.
     */
    @Nullable VersionFields find(LogEntry entry, Transaction transaction) {
      VersionFields found = known.get(entry.schemaVersionId());
      return found != null
          ? found
          : EntryVersion.find(entry, transaction).map(this::of).orElse(null);
    }

    private VersionFields of(CollectionVersion version) {
      return known.computeIfAbsent(version.versionId(), id -> VersionFields.of(version));
    }
  }
}
