package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyGaps;
import io.defradb.storage.KeyRange;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;

/** Reads one table file by itself, without the store's cache and manifest. */
record TableFile(Path path) {

  /** Returns the damage of the file, which includes its absence. */
  Optional<String> check() {
    try (var options = new Options();
        var reader = new SstFileReader(options)) {
      reader.open(path.toString());
      reader.verifyChecksum();
      return Optional.empty();
    } catch (RocksDBException e) {
      return Optional.of(damage(e));
    }
  }

  /** Returns the text of an error that is damage, and throws any other error. */
  static String damage(RocksDBException e) {
    DefraException failure = RocksDbErrors.translate(e);
    if (!KeyGaps.isDamage(failure) && RocksDbErrors.isIoError(e)) {
      throw failure;
    }
    return String.valueOf(e.getMessage());
  }

  /**
   * Passes the readable entries of a range to a visitor, if the file belongs to the column family.
   */
  void scan(ColumnFamily column, KeyRange range, BiConsumer<byte[], byte[]> visitor) {
    try (var options = new Options();
        var reading = new ReadOptions();
        var reader = new SstFileReader(options)) {
      reader.open(path.toString());
      byte[] name = reader.getTableProperties().getColumnFamilyName();
      if (Arrays.equals(name, column.name().getBytes(StandardCharsets.UTF_8))) {
        KeyGaps.scan(part -> new Entries(reader.newIterator(reading), part), range, visitor);
      }
    } catch (RocksDBException e) {
      damage(e); // the file has no readable entry
    }
  }

  private static final class Entries implements Cursor {
    private final SstFileReaderIterator iterator;
    private final KeyRange range;
    private boolean isStarted;

    Entries(SstFileReaderIterator iterator, KeyRange range) {
      this.iterator = iterator;
      this.range = range;
    }

    @Override
    public boolean next() {
      if (!isStarted) {
        isStarted = true;
        iterator.seek(range.from());
      } else if (iterator.isValid()) {
        iterator.next();
      }
      try {
        iterator.status();
      } catch (RocksDBException e) {
        throw RocksDbErrors.translate(e);
      }
      byte[] end = range.to();
      return iterator.isValid() && (end == null || Arrays.compareUnsigned(iterator.key(), end) < 0);
    }

    @Override
    public byte[] key() {
      return iterator.key();
    }

    @Override
    public byte[] value() {
      return iterator.value();
    }

    @Override
    public void close() {
      iterator.close();
    }
  }
}
