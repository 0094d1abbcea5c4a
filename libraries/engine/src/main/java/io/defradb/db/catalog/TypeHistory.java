package io.defradb.db.catalog;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.LogEntry;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.json.CollectionVersionCodec;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Stores, for each change of a type in the log, the active version that it has replaced. A restore
 * as of an earlier point returns to that version.
 */
public record TypeHistory(LocalState local) {
  private static final LocalTable<String, Before> STATES =
      LocalTable.of(
          RecordKind.EARLIER_TYPE,
          Codec.UTF8,
          Codec.ofBytes(
              it ->
                  it.active == null ? new byte[0] : new CollectionVersionCodec().encode(it.active),
              stored ->
                  new Before(
                      stored.length == 0 ? null : new CollectionVersionCodec().decode(stored))));

  /**
   * The state of a collection before a change.
   *
   * @param active {@code null} = the collection did not exist
   */
  public record Before(@Nullable CollectionVersion active) {}

  /** Records the state before a SCHEMA entry, unless the collection had only inactive versions. */
  public void add(LogEntry entry, CatalogState before, String collectionId) {
    CollectionVersion active = before.activeById().get(collectionId);
    if (active != null || !before.shortIds().containsKey(collectionId)) {
      STATES.put(local, key(entry), new Before(active));
    }
  }

  /** Returns the state before a SCHEMA entry; empty if it is unknown. */
  public Optional<Before> find(LogEntry entry) {
    return STATES.get(local, key(entry));
  }

  private static String key(LogEntry entry) {
    return entry.time() + entry.schemaVersionId();
  }
}
