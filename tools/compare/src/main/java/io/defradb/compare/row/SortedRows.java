package io.defradb.compare.row;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sorts rows by DocID with an external merge sort. Its temporary files are deleted when it is
 * closed, or when the process ends. All rows are added before the first is read. For one thread.
 */
public final class SortedRows implements AutoCloseable {
  private static final long BUFFER_BYTES = 16 << 20;
  private static final int MERGED_AT_ONCE = 64;
  private static final int FILE_BUFFER_BYTES = 32 << 10;

  private final long bufferBytesMax;
  private final List<Row> buffer = new ArrayList<>();
  private final List<Run> runs = new ArrayList<>();
  private long bufferBytes;

  /** Returns the next row in the order of DocIDs, or null at the end. */
  public interface Cursor extends Supplier<@Nullable Row> {}

  /** A sorted file. {@code level} is the number of merges that its rows have been through. */
  private record Run(FileChannel file, int level) {}

  private record Head(Row row, Cursor rest) {}

  public SortedRows() {
    this(BUFFER_BYTES);
  }

  SortedRows(long bufferBytesMax) {
    this.bufferBytesMax = bufferBytesMax;
  }

  public void add(Row row) {
    buffer.add(row);
    bufferBytes += row.heapBytes();
    if (bufferBytes >= bufferBytesMax) {
      try {
        spill();
      } catch (IOException e) {
        throw failure(e);
      }
    }
  }

  private void spill() throws IOException {
    write(sortedBuffer(), 0);
    buffer.clear();
    bufferBytes = 0;
    while (runs.size() >= MERGED_AT_ONCE) {
      List<Run> last = List.copyOf(runs.subList(runs.size() - MERGED_AT_ONCE, runs.size()));
      int level = last.get(0).level();
      if (level != last.get(MERGED_AT_ONCE - 1).level()) {
        return;
      }
      write(merge(last.stream().map(SortedRows::read).toList()), level + 1);
      runs.removeAll(last);
      close(last);
    }
  }

  /** Returns all rows. It can be called once. */
  public Cursor sorted() {
    List<Cursor> all = new ArrayList<>(List.of(sortedBuffer()));
    runs.forEach(run -> all.add(read(run)));
    return merge(all);
  }

  private Cursor sortedBuffer() {
    buffer.sort(Comparator.comparing(Row::docId));
    Iterator<Row> rows = buffer.iterator();
    return () -> rows.hasNext() ? rows.next() : null;
  }

  private void write(Cursor rows, int level) throws IOException {
    FileChannel file =
        FileChannel.open(
            Files.createTempFile("defradb-compare", ".rows"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    runs.add(new Run(file, level));
    var out =
        new DataOutputStream(
            new BufferedOutputStream(Channels.newOutputStream(file), FILE_BUFFER_BYTES));
    for (Row row = rows.get(); row != null; row = rows.get()) {
      out.writeBoolean(true);
      row.write(out);
    }
    out.writeBoolean(false);
    out.flush();
    file.position(0);
  }

  private static Cursor read(Run run) {
    var in =
        new DataInputStream(
            new BufferedInputStream(Channels.newInputStream(run.file()), FILE_BUFFER_BYTES));
    return () -> {
      try {
        return in.readBoolean() ? Row.read(in) : null;
      } catch (IOException e) {
        throw failure(e);
      }
    };
  }

  private static Cursor merge(List<Cursor> cursors) {
    var heads = new PriorityQueue<Head>(Comparator.comparing(head -> head.row().docId()));
    cursors.forEach(cursor -> advance(cursor, heads));
    return () -> {
      Head first = heads.poll();
      if (first == null) {
        return null;
      }
      advance(first.rest(), heads);
      return first.row();
    };
  }

  private static void advance(Cursor cursor, PriorityQueue<Head> heads) {
    Row row = cursor.get();
    if (row != null) {
      heads.add(new Head(row, cursor));
    }
  }

  private static UncheckedIOException failure(IOException e) {
    return new UncheckedIOException(
        "Sorting rows in " + System.getProperty("java.io.tmpdir") + " failed", e);
  }

  private static void close(List<Run> closed) throws IOException {
    for (Run run : closed) {
      run.file().close();
    }
  }

  @Override
  public void close() throws IOException {
    close(runs);
  }
}
