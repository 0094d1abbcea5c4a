package io.defradb.db.catalog;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.log.LogEntry;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.json.CollectionVersionCodec;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Stores, for each change of a type in the log, the active version that it has replaced. A restore
 * as of an earlier point returns to that version.
 */
public record TypeHistory(LocalState local) {
  /**
   * The state of a collection before a change.
   *
   * @param active {@code null} = the collection did not exist
   */
  public record Before(@Nullable CollectionVersion active) {}

  /** Records the state before a SCHEMA entry, unless the collection had only inactive versions. */
  public void add(LogEntry entry, CatalogState before, String collectionId) {
    CollectionVersion active = before.activeById().get(collectionId);
    if (active != null) {
      local.put(Space.RESTORE, key(entry), new CollectionVersionCodec().encode(active));
    } else if (!before.shortIds().containsKey(collectionId)) {
      local.put(Space.RESTORE, key(entry), new byte[0]);
    }
  }

  /** Returns the state before a SCHEMA entry; empty if it is unknown. */
  public Optional<Before> find(LogEntry entry) {
    return Optional.ofNullable(local.get(Space.RESTORE, key(entry)))
        .map(
            stored ->
                new Before(
                    stored.length == 0 ? null : new CollectionVersionCodec().decode(stored)));
  }

  private static byte[] key(LogEntry entry) {
    return Bytes.utf8("t" + entry.time() + entry.schemaVersionId()).toArray();
  }
}
