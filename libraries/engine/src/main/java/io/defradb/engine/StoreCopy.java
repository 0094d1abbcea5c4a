package io.defradb.engine;

import io.defradb.dag.BlockCodec;
import io.defradb.db.catalog.CatalogState;
import io.defradb.db.catalog.CatalogStore;
import io.defradb.db.feed.FeedState;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.local.Lifetime;
import io.defradb.db.local.RecordKind;
import io.defradb.db.local.Space;
import io.defradb.db.log.Frame;
import io.defradb.db.log.FrameWriter;
import io.defradb.db.log.LogCodec;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogKeys;
import io.defradb.db.log.LogRecord;
import io.defradb.db.log.Origin;
import io.defradb.db.retention.marker.MarkerIndex;
import io.defradb.db.verify.Observer;
import io.defradb.db.verify.StoredBlocks;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.DigestMask;
import io.defradb.storage.KeyGaps;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import io.defradb.storage.memory.MemoryStore;
import io.defradb.storage.rocksdb.SalvagedStore;
import io.defradb.storage.sealed.SealedStore;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Copies the readable entries of a damaged store into an empty one, except those that are derived
 * from others, and determines what is lost. An unreadable range is filled from single table files
 * only where an outdated entry does no harm: it must not restore a revoked right.
 */
final class StoreCopy {
  private static final int BATCH_BYTES = 4 << 20;

  private static final Set<Space> DERIVED =
      Arrays.stream(RecordKind.values())
          .filter(kind -> kind.is(Lifetime.DERIVED))
          .map(RecordKind::space)
          .collect(Collectors.toUnmodifiableSet());

  /**
   * The sequence numbers that are skipped if the end of the log is unknown, because peers may have
   * seen them.
   */
  private static final long SKIPPED_SEQS = 1 << 20;

  private final SalvagedStore source;
  private final KeyValueStore target;
  private final Observer observer;
  private final MetadataCopy.@Nullable Content metadata;
  private final Map<ColumnFamily, List<KeyRange>> gaps = new HashMap<>();
  private final @Nullable SealedStore cipher;
  private final MaskChange masks;
  private WriteBatch batch = new WriteBatch();
  private long batchBytes;
  private long entries;
  private long lastSeq;
  private long lastSchemaSeq;

  /** Throws CORRUPT if the records of the encryption are lost, and ENCRYPTION_KEY_MISMATCH. */
  StoreCopy(
      SalvagedStore source,
      Path directory,
      @Nullable Bytes key,
      KeyValueStore target,
      Observer observer) {
    this.source = source;
    this.target = target;
    this.observer = observer;
    this.metadata = MetadataCopy.read(directory).orElse(null);
    if (source.hasLostWrites() && hasUnlistedCommits()) {
      source.close();
    }
    this.cipher = cipher(key);
    try (Snapshot snapshot = target.snapshot()) {
      this.masks =
          new MaskChange(cipher == null ? DigestMask.NONE : cipher.mask(), snapshot.mask());
    }
  }

  /** Returns whether the manifest has lost its end, so that it describes an earlier state. */
  private boolean hasUnlistedCommits() {
    long[] listed = {0};
    List<KeyRange> unreadable =
        source.scan(LogKeys.ENTRIES, (key, value) -> listed[0] = LogKeys.seq(key));
    boolean[] isFound = {false};
    if (unreadable.isEmpty()) {
      source.scanTables(
          LogKeys.ENTRIES,
          new KeyRange(LogKeys.seq(listed[0] + 1), null),
          (key, value) -> isFound[0] = true);
    }
    return isFound[0];
  }

  private @Nullable SealedStore cipher(@Nullable Bytes key) {
    var records = new WriteBatch();
    BiConsumer<byte[], byte[]> add = (name, value) -> records.put(SealedStore.COLUMN, name, value);
    List<KeyRange> unreadable = source.scan(SealedStore.COLUMN, add);
    if (key != null || metadata != null) {
      unreadable.forEach(gap -> fromMetadata(SealedStore.COLUMN, gap, add));
    }
    var store = new MemoryStore();
    store.write(records, Durability.OS);
    if (key == null) {
      SealedStore.openPlain(store);
      return null;
    }
    return (SealedStore) SealedStore.open(store, key, new SecureRandom());
  }

  private void fromMetadata(ColumnFamily column, KeyRange gap, BiConsumer<byte[], byte[]> visitor) {
    if (metadata == null
        || (column.equals(ColumnFamilies.SYSTEM) && metadata.seq() < lastSchemaSeq)) {
      throw unrepairable(
          "the column " + column.name() + " is damaged, and the file METADATA has no current copy");
    }
    try (Snapshot snapshot = metadata.entries().snapshot()) {
      KeyGaps.scan(range -> snapshot.cursor(column, range, false), gap, visitor);
    }
  }

  private void requireFromMetadata(ColumnFamily column, KeyRange gap) {
    fromMetadata(
        column,
        gap,
        (key, value) -> {
          if (!put(column, key, value)) {
            throw unrepairable("the file METADATA is outdated");
          }
        });
  }

  private static DefraException unrepairable(String reason) {
    return new DefraException(
        ErrorCode.CORRUPT,
        "the store cannot be repaired: " + reason + ". Nothing was changed. Restore a backup");
  }

  /** Copies the entries. Throws CORRUPT if the copy could expose protected or erased documents. */
  void run() {
    copy(LogKeys.ENTRIES)
        .forEach(gap -> source.scanTables(LogKeys.ENTRIES, gap, this::putUncovered));
    ColumnFamily keys = ColumnFamilies.ENCRYPTION;
    copy(keys).forEach(gap -> source.scanTables(keys, gap, (key, value) -> put(keys, key, value)));
    copy(ColumnFamilies.SYSTEM).forEach(gap -> requireFromMetadata(ColumnFamilies.SYSTEM, gap));
    for (ColumnFamily column :
        List.of(
            ColumnFamilies.STATE,
            ColumnFamilies.INDEX,
            ColumnFamilies.LOCAL,
            ColumnFamilies.PENDING,
            LogKeys.IMAGES,
            FeedState.COLUMN)) {
      copy(column);
    }
    if (isLost(Space.ACCESS)) {
      gaps(ColumnFamilies.LOCAL).forEach(gap -> requireFromMetadata(ColumnFamilies.LOCAL, gap));
    }
    for (Space space : List.of(Space.ERASED, Space.ERASURE)) {
      if (isLost(space)) {
        source.scanTables(
            ColumnFamilies.LOCAL,
            space.range(),
            (key, value) -> putIfLost(ColumnFamilies.LOCAL, key, value));
      }
    }
    flush();
    requireSafe();
    expireImages();
  }

  private List<KeyRange> copy(ColumnFamily column) {
    List<KeyRange> unreadable = new ArrayList<>();
    List<KeyRange> skipped =
        source.scan(
            column,
            (key, value) -> {
              if (!put(column, key, value)) {
                unreadable.add(new KeyRange(key, KeyGaps.after(key)));
              }
            });
    unreadable.addAll(skipped);
    gaps.put(column, unreadable);
    return unreadable;
  }

  private void putIfLost(ColumnFamily column, byte[] key, byte[] stored) {
    if (KeyGaps.overlap(gaps(column), new KeyRange(key, KeyGaps.after(key)))) {
      put(column, key, stored);
    }
  }

  /** Copies an entry unless it is derived. Returns false if its value is damaged. */
  private boolean put(ColumnFamily column, byte[] key, byte[] stored) {
    if (isDerived(column, key)) {
      return true;
    }
    byte[] value;
    try {
      value = decrypt(column, key, stored);
      check(column, key, value);
      masks.put(batch, column, key, value);
    } catch (DefraException damaged) {
      return false;
    }
    entries++;
    batchBytes += key.length + value.length;
    if (batchBytes >= BATCH_BYTES) {
      flush();
    }
    return true;
  }

  private byte[] decrypt(ColumnFamily column, byte[] key, byte[] stored) {
    return cipher == null ? stored : cipher.decrypt(column, key, stored);
  }

  /**
   * Copies those records of a frame from a table file that no copied frame spans. The file can be
   * older than a frame that has joined the records with their neighbours.
   */
  private void putUncovered(byte[] key, byte[] stored) {
    Frame frame;
    try {
      byte[] value = decrypt(LogKeys.ENTRIES, key, stored);
      check(LogKeys.ENTRIES, key, value);
      frame = Frame.decode(LogKeys.seq(key), value);
    } catch (DefraException damaged) {
      return;
    }
    flush();
    try (Snapshot snapshot = target.snapshot()) {
      for (LogRecord record : frame.records()) {
        if (!isCovered(snapshot, record)) {
          var single = new FrameWriter();
          single.add(record);
          batch.put(LogKeys.ENTRIES, LogKeys.seq(record.seq()), single.finish(record.seq()));
          entries++;
        }
      }
    }
  }

  private static boolean isCovered(Snapshot snapshot, LogRecord record) {
    var rest = new KeyRange(LogKeys.seq(record.firstSeq()), null);
    try (Cursor frames = snapshot.cursor(LogKeys.ENTRIES, rest, false)) {
      return frames.next()
          && Frame.decode(LogKeys.seq(frames.key()), frames.value()).records().getFirst().firstSeq()
              <= record.seq();
    }
  }

  private static boolean isDerived(ColumnFamily column, byte[] key) {
    if (column.equals(ColumnFamilies.INDEX)) {
      return !KeyGaps.overlap(
          List.of(MarkerIndex.all(DocumentKey.collection(key))),
          new KeyRange(key, KeyGaps.after(key)));
    }
    return column.equals(ColumnFamilies.LOCAL)
        && DERIVED.stream().anyMatch(space -> space.number() == key[0]);
  }

  private void check(ColumnFamily column, byte[] key, byte[] value) {
    if (column.equals(LogKeys.ENTRIES)) {
      for (LogRecord record : StoredBlocks.decode(LogKeys.seq(key), value).records()) {
        if (record.entries().getFirst().kind() == LogEntry.Kind.SCHEMA) {
          lastSchemaSeq = Math.max(lastSchemaSeq, record.seq());
        }
      }
      lastSeq = Math.max(lastSeq, LogKeys.seq(key));
    } else if (column.equals(ColumnFamilies.STATE)) {
      lastSeq = Math.max(lastSeq, DocumentRecord.decodeValues(value).lastSeq());
    } else if (column.equals(LogKeys.IMAGES)) {
      LogCodec.decodeImage(value);
    } else if ((column.equals(ColumnFamilies.PENDING) || column.equals(ColumnFamilies.ENCRYPTION))
        && !isKeyOf(BlockCodec.cid(value), key)) {
      throw new DefraException(ErrorCode.CORRUPT, "a block does not match its CID");
    }
  }

  private boolean isKeyOf(Cid cid, byte[] key) {
    return Arrays.equals(key, cid.digest().unsafeArray())
        || (cipher != null && Arrays.equals(key, cipher.mask().key(cid)));
  }

  private void flush() {
    target.write(batch, Durability.OS);
    batch = new WriteBatch();
    batchBytes = 0;
    observer.progress("readable entries", entries);
  }

  private void requireSafe() {
    if (isLost(Space.ACCESS)
        && catalog().versions().values().stream().anyMatch(version -> version.policy() != null)) {
      throw unrepairable("the owners of protected documents are lost");
    }
    // Each erasure has a marker and an entry in the log.
    if (isLost(Space.ERASED)
        && hasGaps(LogKeys.ENTRIES)
        && (source.isOpen() || !source.areTablesIntact())) {
      throw unrepairable("it is no longer known which documents were erased");
    }
  }

  /** Makes the change feed reject readers that need a lost image. */
  private void expireImages() {
    if (hasGaps(LogKeys.IMAGES) || hasGaps(FeedState.COLUMN)) {
      target.write(FeedState.expiry(lastSeq), Durability.OS);
    }
  }

  /** Appends an entry to a log that has lost entries, so that no sequence number is used again. */
  void endLog(Instant now) {
    boolean isEndUnknown =
        source.hasLostWrites()
            || KeyGaps.overlap(gaps(LogKeys.ENTRIES), new KeyRange(LogKeys.seq(lastSeq + 1), null));
    LogEntry gap = LogEntry.of(LogEntry.Kind.GAP, LogEntry.Op.DELETE, null, "", now, Origin.LOCAL);
    long seq = lastSeq + (isEndUnknown ? SKIPPED_SEQS : 1);
    var frame = new FrameWriter();
    frame.add(seq, List.of(gap.inTransaction(0, 1)), 0, List.of(), false);
    target.write(
        new WriteBatch().put(LogKeys.ENTRIES, LogKeys.seq(seq), frame.finish(seq)), Durability.OS);
  }

  boolean hasGaps(ColumnFamily column) {
    return !gaps(column).isEmpty();
  }

  /** Returns the kinds of records that exist only on this node, and of which some may be lost. */
  List<String> lostRecords() {
    List<String> lost = new ArrayList<>();
    for (Space space : Space.values()) {
      if (!DERIVED.contains(space) && isLost(space)) {
        lost.add(space.name().toLowerCase(Locale.ROOT).replace('_', ' '));
      }
    }
    if (hasRetention()
        && catalog().shortIds().values().stream()
            .anyMatch(id -> KeyGaps.overlap(gaps(ColumnFamilies.INDEX), MarkerIndex.all(id)))) {
      lost.add("retention marker");
    }
    if (hasGaps(ColumnFamilies.PENDING)) {
      lost.add("pending block");
    }
    return lost;
  }

  private boolean hasRetention() {
    try (Snapshot snapshot = target.snapshot();
        Cursor records = snapshot.cursor(ColumnFamilies.LOCAL, Space.RETENTION.range(), false)) {
      return records.next();
    }
  }

  private CatalogState catalog() {
    try (Snapshot snapshot = target.snapshot()) {
      return CatalogStore.load(snapshot);
    }
  }

  private boolean isLost(Space space) {
    return KeyGaps.overlap(gaps(ColumnFamilies.LOCAL), space.range());
  }

  private List<KeyRange> gaps(ColumnFamily column) {
    return gaps.getOrDefault(column, List.of());
  }
}
