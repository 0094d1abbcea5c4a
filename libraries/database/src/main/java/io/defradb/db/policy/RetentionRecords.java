package io.defradb.db.policy;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.Transaction;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the retention policy of one collection, and its progress. The records end with
 * the collection.
 */
public final class RetentionRecords {
  private static final char POLICY = 'p';
  private static final char KEEPERS = 'k';
  private static final char ALARM = 'a';
  private static final char KEEPER_MARK = 'c';
  private static final int KEEPERS_MAX = 32;

  /** The stored numbers. */
  public enum Figure {
    EVICTED_DOCUMENTS('E'),
    CUT_COMMITS('C'),
    DROPPED_DOCUMENTS('D'),
    /** The number of markers that may expire. */
    EXPIRING_MARKERS('M'),
    /** The time, in epoch seconds, up to which documents were evicted that have no marker. */
    UNMARKED_UNTIL('U'),
    /** The time of the last truncation, in epoch seconds. */
    TRUNCATED_AT('T');

    private final char tag;

    Figure(char tag) {
      this.tag = tag;
    }
  }

  private final LocalState local;
  private final int shortId;

  public RetentionRecords(Transaction transaction, CollectionVersion collection) {
    this.local = transaction.local();
    this.shortId = transaction.catalog().shortId(collection.collectionId());
  }

  /** Returns whether any collection has had a policy that was not removed. */
  public static boolean hasPolicies(LocalState local) {
    return !local.list(Space.RETENTION, new byte[] {POLICY}, 1).isEmpty();
  }

  public @Nullable RetentionPolicy policy() {
    return read(POLICY).map(RetentionPolicy::read).orElse(null);
  }

  /** Replaces the policy, and ends the alarm; {@code null} removes the policy. */
  public void setPolicy(@Nullable RetentionPolicy policy) {
    local.delete(Space.RETENTION, key(ALARM));
    if (policy == null) {
      local.delete(Space.RETENTION, key(POLICY));
      return;
    }
    local.put(Space.RETENTION, key(POLICY), policy.encode());
    Set<String> all = new LinkedHashSet<>(policy.keepers());
    all.addAll(keepers());
    var out = new ByteSink().varint(Math.min(all.size(), KEEPERS_MAX));
    all.stream().limit(KEEPERS_MAX).forEach(out::text);
    local.put(Space.RETENTION, key(KEEPERS), out.toBytes());
  }

  /**
   * Returns the keepers of the current policy and of earlier policies, which have what this node
   * has removed.
   */
  public List<String> keepers() {
    return read(KEEPERS).map(in -> in.list(ByteSource::text)).orElse(List.of());
  }

  /** Returns why removed documents may be lost; empty if nothing is known. */
  public String alarm() {
    return read(ALARM).map(ByteSource::text).orElse("");
  }

  public void setAlarm(String text) {
    local.put(Space.RETENTION, key(ALARM), new ByteSink().text(text).toBytes());
  }

  /** Returns whether this node has confirmed documents to another node. */
  public boolean isKeeper() {
    return read(KEEPER_MARK).isPresent();
  }

  /** Returns the write that makes {@link #isKeeper} true. */
  public WriteBatch keeperMark() {
    byte[] key = key(KEEPER_MARK);
    return new WriteBatch()
        .put(
            ColumnFamilies.LOCAL,
            ByteBuffer.allocate(1 + key.length)
                .put((byte) Space.RETENTION.number())
                .put(key)
                .array(),
            new byte[0]);
  }

  /** Returns a number; 0 if it was never set. */
  public long get(Figure figure) {
    return read(figure.tag).map(ByteSource::varint).orElse(0L);
  }

  public void set(Figure figure, long value) {
    local.put(Space.RETENTION, key(figure.tag), new ByteSink().varint(value).toBytes());
  }

  public void add(Figure figure, long amount) {
    if (amount != 0) {
      set(figure, Math.max(0, get(figure) + amount));
    }
  }

  private Optional<ByteSource> read(char tag) {
    return Optional.ofNullable(local.get(Space.RETENTION, key(tag))).map(ByteSource::new);
  }

  private byte[] key(char tag) {
    return new ByteSink().octet(tag).varint(shortId).toBytes();
  }
}
