package io.defradb.db.verify;

import io.defradb.db.txn.Inspection;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.error.DefraException;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyGaps;
import io.defradb.storage.KeyRange;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a column family in short transactions, so that it holds no old snapshot, and continues
 * after damaged blocks. It limits the bytes per second, and reports its progress. For one thread.
 */
public final class Pages {
  private static final int ENTRIES_MAX = 256;
  private static final int BYTES_MAX = 1 << 20;
  private static final long SLEEP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

  private final Observer observer;
  private final Predicate<byte[]> share;
  private final double nanosPerByte;
  private long dueNanos = System.nanoTime();
  private long readBytes;
  private long items;
  private byte @Nullable [] from;

  /** Receives an entry. {@code value} throws CORRUPT if it cannot be decrypted. */
  public interface Visitor {
    void visit(Inspection view, StoredBlocks blocks, byte[] key, Supplier<byte[]> value);
  }

  /** {@code bytesPerSecond} is 0 for no limit. */
  public Pages(Observer observer, long bytesPerSecond) {
    this(observer, bytesPerSecond, key -> true);
  }

  /** Visits only the share of the entries whose keys pass a test, and counts all entries. */
  Pages(Observer observer, long bytesPerSecond, Predicate<byte[]> share) {
    this.share = share;
    this.observer = observer;
    this.nanosPerByte = bytesPerSecond == 0 ? 0 : 1e9 / bytesPerSecond;
  }

  /** Visits all entries of a column family. Damaged ranges are reported as findings. */
  public void scan(
      StoreDatabase database,
      boolean isReadOnly,
      ColumnFamily column,
      String step,
      Visitor visitor) {
    from = new byte[0];
    items = 0;
    while (from != null) {
      byte[] start = from;
      database.inspect(isReadOnly, view -> read(view, column, start, visitor));
      pause(step, items, 0);
    }
  }

  private void read(Inspection view, ColumnFamily column, byte[] start, Visitor visitor) {
    Function<KeyRange, Cursor> open =
        range -> view.overlay().snapshot().cursor(column, range, false);
    var blocks = new StoredBlocks(view.blocks(), bytes -> readBytes += bytes);
    byte[] next = start;
    try (Cursor entries = open.apply(new KeyRange(start, null))) {
      for (int count = 0; count < ENTRIES_MAX && readBytes < BYTES_MAX; count++) {
        try {
          if (!entries.next()) {
            from = null;
            return;
          }
        } catch (DefraException failure) {
          if (!KeyGaps.isDamage(failure)) {
            throw failure;
          }
          observer.found(new Finding(Finding.Kind.ENTRY, column.name(), failure.getMessage()));
          from = KeyGaps.end(open, next);
          return;
        }
        next = KeyGaps.after(entries.key());
        items++;
        if (share.test(entries.key())) {
          readBytes += next.length;
          visitor.visit(view, blocks, entries.key(), () -> counted(entries.value()));
        }
      }
    }
    from = next;
  }

  private byte[] counted(byte[] value) {
    readBytes += value.length;
    return value;
  }

  /** Reports the progress, and waits until the limit allows the bytes that were read. */
  void pause(String step, long done, long moreBytes) {
    long now = System.nanoTime();
    dueNanos =
        Math.max(dueNanos - now, -SLEEP_NANOS_MAX)
            + now
            + (long) ((readBytes + moreBytes) * nanosPerByte);
    readBytes = 0;
    try {
      do {
        observer.progress(step, done);
        TimeUnit.NANOSECONDS.sleep(Math.min(dueNanos - System.nanoTime(), SLEEP_NANOS_MAX));
      } while (dueNanos - System.nanoTime() > 0);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new CancellationException();
    }
  }
}
