package io.defradb.engine;

import io.defradb.db.catalog.CatalogStore;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.log.LogReader;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import io.defradb.storage.memory.MemoryStore;
import io.defradb.storage.rocksdb.MetadataFile;
import io.defradb.storage.sealed.SealedStore;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a second copy of the catalog, the records of the encryption, and the node's owner. A single
 * damaged block would otherwise make the whole store unreadable, or open the node to everybody. The
 * values stay encrypted. Thread-safe.
 */
final class MetadataCopy {
  private static final List<ColumnFamily> COLUMNS =
      List.of(SealedStore.COLUMN, ColumnFamilies.SYSTEM, ColumnFamilies.LOCAL);

  /**
   * The owner and the state of node access control. A copy of relationships could undo a
   * revocation.
   */
  private static final List<KeyRange> NODE_ACCESS =
      List.of(KeyRange.prefix(new byte[] {8, 2, 3}), KeyRange.prefix(new byte[] {8, 2, 5}));

  /** Begins the keys of the heads of collections, which change with every commit. */
  private static final byte HEADS = 'h';

  private final KeyValueStore files;
  private final @Nullable Path directory;
  private byte[] copied = {};

  /**
   * A copy that was read.
   *
   * @param seq the last log entry when it was made
   */
  record Content(long seq, KeyValueStore entries) {}

  /** {@code directory} is null for a store in memory. */
  MetadataCopy(KeyValueStore files, @Nullable Path directory) {
    this.files = files;
    this.directory = directory;
  }

  /** Writes the copy if the entries have changed. */
  synchronized void update() {
    if (directory == null) {
      return;
    }
    try (Snapshot snapshot = files.snapshot()) {
      var version = new ByteSink();
      addKeysAndOwner(snapshot, version);
      add(snapshot, ColumnFamilies.SYSTEM, KeyRange.prefix(CatalogStore.generationKey()), version);
      if (!Arrays.equals(copied, version.toBytes())) {
        var content = new ByteSink().varint(new LogReader(snapshot).newestSeq());
        addKeysAndOwner(snapshot, content);
        add(snapshot, ColumnFamilies.SYSTEM, KeyRange.ALL, content);
        if (MetadataFile.write(directory, content.toBytes())) {
          copied = version.toBytes();
        }
      }
    } catch (DefraException reported) {
      // The store reports its failure, and the earlier copy stays.
    }
  }

  private static void addKeysAndOwner(Snapshot snapshot, ByteSink out) {
    add(snapshot, SealedStore.COLUMN, KeyRange.ALL, out);
    NODE_ACCESS.forEach(range -> add(snapshot, ColumnFamilies.LOCAL, range, out));
  }

  private static void add(Snapshot snapshot, ColumnFamily column, KeyRange range, ByteSink out) {
    try (Cursor entries = snapshot.cursor(column, range, false)) {
      while (entries.next()) {
        if (entries.key()[0] != HEADS) {
          out.octet(COLUMNS.indexOf(column))
              .prefixed(Bytes.wrap(entries.key()))
              .prefixed(Bytes.wrap(entries.value()));
        }
      }
    }
  }

  static Optional<Content> read(Path directory) {
    return MetadataFile.read(directory).map(content -> decode(new ByteSource(content)));
  }

  private static Content decode(ByteSource in) {
    var content = new Content(in.varint(), new MemoryStore());
    var batch = new WriteBatch();
    while (!in.isAtEnd()) {
      batch.put(COLUMNS.get(in.octet()), in.prefixed().toArray(), in.prefixed().toArray());
    }
    content.entries.write(batch, Durability.OS);
    return content;
  }
}
