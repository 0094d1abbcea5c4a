package io.defradb.db.feed;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Persists the change feed's metadata across restarts: the feed's ID and the progress of its
 * retention cleanup. The progress is the sequence number up to which expired before and after
 * images of documents were removed. Thread-safe.
 *
 * <p>Sequence numbers are meaningful only together with the {@code feedId}. It changes with a new
 * store, and after {@link #renew} or {@link #renewal}. It outlasts a power failure, because readers
 * receive only synced entries. Earlier releases showed unsynced entries too, so their run gets a
 * new ID if it may have lost some: the numbers would be assigned again.
 *
 * <p>The {@code storeId} is the first feed ID that was recorded. It never changes, and backups and
 * copies have it too, so it tells a continued store from an unrelated one.
 *
 * <pre>
 * feed: 01 -> 01 feedId, bootId (texts), isSynced(1), isClean(1): of the last run
 *       02 -> images removed up to: seq(8)
 *       03 -> storeId in ASCII
 * </pre>
 */
public final class FeedState implements AutoCloseable {
  /** The column family of the state; the store must be opened with it. */
  public static final ColumnFamily COLUMN = new ColumnFamily("feed", 202, ColumnFamily.Access.RUNS);

  private static final byte[] IDENTITY_KEY = {1};
  private static final byte[] IMAGES_KEY = {2};
  private static final byte[] STORE_KEY = {3};
  private static final int VERSION = 1;
  private static final int ID_BYTES = 16;
  private static final int AWAITED_MAX = 1000;

  private final KeyValueStore store;
  private final Random random;
  private final String storeId;
  private final Set<String> awaitedConnectors = ConcurrentHashMap.newKeySet();
  private volatile String feedId;
  private volatile long imagesRemovedUpTo;

  private record Identity(String feedId, String bootId, boolean isSynced, boolean isClean) {}

  private FeedState(
      KeyValueStore store, Random random, String storeId, String feedId, long imagesRemovedUpTo) {
    this.store = store;
    this.random = random;
    this.storeId = storeId;
    this.feedId = feedId;
    this.imagesRemovedUpTo = imagesRemovedUpTo;
  }

  /**
   * Reads the state, or creates it.
   *
   * @param bootId changes with every boot of the machine; empty if unknown, and then every crash of
   *     an earlier release counts as one with a reboot
   */
  public static FeedState open(KeyValueStore store, String bootId, Random random) {
    Identity last;
    long removed;
    byte[] recorded;
    try (Snapshot snapshot = store.snapshot()) {
      last = decode(snapshot.get(COLUMN, IDENTITY_KEY));
      recorded = snapshot.get(COLUMN, STORE_KEY);
      byte[] images = snapshot.get(COLUMN, IMAGES_KEY);
      removed = images == null ? 0 : ByteBuffer.wrap(images).getLong();
    }
    boolean isKill =
        last != null && !bootId.isEmpty() && last.bootId.equals(bootId) && !store.hasLostWrites();
    boolean isKnown = last != null && (last.isClean || last.isSynced || isKill);
    String feedId = last != null && isKnown ? last.feedId : newId(random);
    String firstFeedId = last == null ? feedId : last.feedId;
    String storeId =
        recorded == null ? firstFeedId : new String(recorded, StandardCharsets.US_ASCII);
    var state = new FeedState(store, random, storeId, feedId, removed);
    store.writeBeforeOthers(withStoreId(state.identity(false), storeId));
    return state;
  }

  /**
   * Returns the write after which the next opening creates a new {@code feedId}. It needs no key.
   */
  public static WriteBatch renewal() {
    return new WriteBatch().delete(COLUMN, IDENTITY_KEY);
  }

  /** Returns {@link #renewal()} for the copy of a store that may not have recorded its ID yet. */
  public static WriteBatch renewal(String storeId) {
    return withStoreId(renewal(), storeId);
  }

  private static WriteBatch withStoreId(WriteBatch batch, String storeId) {
    return batch.put(COLUMN, STORE_KEY, storeId.getBytes(StandardCharsets.US_ASCII));
  }

  /** Returns the write after which the images up to a log entry count as expired. */
  public static WriteBatch expiry(long upTo) {
    return new WriteBatch()
        .put(COLUMN, IMAGES_KEY, ByteBuffer.allocate(Long.BYTES).putLong(upTo).array());
  }

  public String storeId() {
    return storeId;
  }

  public String feedId() {
    return feedId;
  }

  /** Notes, in memory only, that the node needs the deliveries of a source connector. */
  void markAwaited(String connector) {
    if (awaitedConnectors.size() >= AWAITED_MAX) {
      awaitedConnectors.clear();
    }
    awaitedConnectors.add(connector);
  }

  boolean isAwaited(String connector) {
    return awaitedConnectors.contains(connector);
  }

  /** Returns the last entry whose image was removed. */
  public long imagesRemovedUpTo() {
    return imagesRemovedUpTo;
  }

  /**
   * Creates a new {@code feedId}. Call it after the store was restored from an older copy, because
   * the next sequence numbers were already used.
   */
  public synchronized void renew() {
    feedId = newId(random);
    store.write(identity(false), Durability.SYNC);
    store.flush(); // the old ID must not return with a copy that lacks the write-ahead log
  }

  /**
   * Adds the removal to {@code batch}. Call {@link #imagesAreRemoved} before the batch is written.
   */
  void noteRemoval(WriteBatch batch, long upTo) {
    batch.put(COLUMN, IMAGES_KEY, ByteBuffer.allocate(Long.BYTES).putLong(upTo).array());
  }

  void imagesAreRemoved(long upTo) {
    imagesRemovedUpTo = upTo;
  }

  /** Records a clean stop. Call it after the last commit, before the store is closed. */
  @Override
  public synchronized void close() {
    store.writeBeforeOthers(identity(true));
  }

  /**
   * Returns the write of the identity. It needs a sync, so that a power failure cannot restore the
   * mark of an earlier clean stop.
   */
  private WriteBatch identity(boolean isClean) {
    byte[] value = encode(new Identity(feedId, "", true, isClean));
    return new WriteBatch().put(COLUMN, IDENTITY_KEY, value);
  }

  private static String newId(Random random) {
    byte[] id = new byte[ID_BYTES];
    random.nextBytes(id);
    return HexFormat.of().formatHex(id);
  }

  private static byte[] encode(Identity identity) {
    var bytes = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(bytes)) {
      out.writeByte(VERSION);
      out.writeUTF(identity.feedId);
      out.writeUTF(identity.bootId);
      out.writeBoolean(identity.isSynced);
      out.writeBoolean(identity.isClean);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static @Nullable Identity decode(byte @Nullable [] value) {
    if (value == null) {
      return null;
    }
    try (var in = new DataInputStream(new ByteArrayInputStream(value))) {
      if (in.readByte() != VERSION) {
        throw new DefraException(ErrorCode.CORRUPT, "feed state has an unknown version");
      }
      return new Identity(in.readUTF(), in.readUTF(), in.readBoolean(), in.readBoolean());
    } catch (IOException e) {
      throw new DefraException(ErrorCode.CORRUPT, "feed state is truncated", e);
    }
  }
}
