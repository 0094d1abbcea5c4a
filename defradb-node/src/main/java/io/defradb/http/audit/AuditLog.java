package io.defradb.http.audit;

import io.defradb.cache.LruMap;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.error.FileReason;
import io.defradb.file.PrivateFiles;
import io.defradb.http.Auditor;
import io.defradb.http.RequestSummary;
import io.defradb.http.login.MinuteCounts;
import io.defradb.logging.Loggers;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Appends the records of requests to a file, one JSON object per line. The file is opened for each
 * line, so it can be rotated by renaming. Safe for use by many threads.
 */
public final class AuditLog implements Auditor {
  private static final Logger LOG = Loggers.get("http");
  private static final Set<StandardOpenOption> APPEND =
      Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND);

  /** Callers without rights must not be able to fill the disk. */
  private static final int REJECTIONS_PER_MINUTE_MAX = 60;

  private static final int TRANSACTIONS_MAX = 10_000;
  private static final int BLOCK_BYTES = 4096;
  private static final int LINE_BYTES_MAX = 8 << 20;

  private final AuditSettings settings;
  private final InstantSource clock;
  private final MinuteCounts rejections;

  /** The event of the administrative requests that have run in each transaction of a client. */
  private final Map<Long, AuditEvent> transactions =
      Collections.synchronizedMap(new LruMap<>(TRANSACTIONS_MAX));

  private volatile long lost;
  private boolean hasPartialLine;

  /** Records the start of the node. Throws INVALID_CONFIG if the file cannot be written. */
  public AuditLog(AuditSettings settings, InstantSource clock) {
    this.settings = settings;
    this.clock = clock;
    this.rejections = new MinuteCounts(clock);
    this.hasPartialLine = endsWithinLine(settings.file()) && !removePartialLine();
    try {
      append(line("start").name("level").string(settings.level().name().toLowerCase(Locale.ROOT)));
    } catch (IOException failure) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG,
          "cannot write the audit log",
          "File",
          settings.file(),
          "Reason",
          FileReason.of(failure));
    }
  }

  /** Returns whether a power failure has truncated the last line of a readable file. */
  private static boolean endsWithinLine(Path path) {
    if (!Files.isRegularFile(path)) {
      return false;
    }
    try (var file = Files.newByteChannel(path)) {
      ByteBuffer last = ByteBuffer.allocate(1);
      return file.size() > 0
          && file.position(file.size() - 1).read(last) == 1
          && last.get(0) != '\n';
    } catch (IOException unreadable) {
      return false;
    }
  }

  /** Truncates the file after its last complete line, and returns whether it has done so. */
  private boolean removePartialLine() {
    try (var file =
        FileChannel.open(settings.file(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      long from = Math.max(0, file.size() - LINE_BYTES_MAX);
      String tail =
          new String(
              Channels.newInputStream(file.position(from)).readAllBytes(),
              StandardCharsets.ISO_8859_1);
      int end = tail.lastIndexOf('\n') + 1;
      if (end == 0 && (from > 0 || !tail.startsWith("{"))) {
        return false; // this log has not written the file
      }
      file.truncate(from + end);
      return true;
    } catch (IOException appendOnly) {
      return false;
    }
  }

  @Override
  public boolean isWritable() {
    try {
      requireWritable();
      return true;
    } catch (DefraException failure) {
      return false;
    }
  }

  @Override
  public Auditor.Entry begin(RequestSummary request) {
    return new AuditEntry(this, request);
  }

  boolean includes(AuditSettings.Level level) {
    return level.compareTo(settings.level()) <= 0;
  }

  /** Notes an administrative request, whose effect depends on the end of its transaction. */
  void noteInTransaction(long id, AuditEvent event) {
    transactions.merge(id, event, (first, next) -> first == AuditEvent.RIGHTS ? first : next);
  }

  /** Returns the event for the commit or discard of a transaction. */
  AuditEvent eventOfEnd(long id) {
    return transactions.getOrDefault(id, AuditEvent.WRITE);
  }

  /**
   * Counts a request that was rejected without a login, and returns whether it is recorded. The
   * first rejection of each subject in a minute has a second limit, so that one client cannot hide
   * others behind its address.
   *
   * @param subject the ID of an API key, a principal, or empty
   */
  boolean takesRejection(InetAddress address, String subject) {
    String source = MinuteCounts.keyOf(address);
    if (!subject.isEmpty()
        && rejections.add(source + " " + subject) == 1
        && rejections.add(source + "/subjects") <= REJECTIONS_PER_MINUTE_MAX) {
      return true;
    }
    int count = rejections.add(source);
    if (count == REJECTIONS_PER_MINUTE_MAX + 1) {
      write(line("rejections-omitted").name("address").string(address.getHostAddress()));
    }
    return count <= REJECTIONS_PER_MINUTE_MAX;
  }

  /** Begins a line, which {@link #write} ends. */
  JsonWriter line(String event) {
    return new JsonWriter()
        .beginObject()
        .name("time")
        .string(clock.instant().toString())
        .name("event")
        .string(event);
  }

  /** Appends a line. If that fails, the line goes to the node's log. */
  synchronized void write(JsonWriter line) {
    try {
      append(line);
    } catch (IOException failure) {
      lost++;
      LOG.atError()
          .addKeyValue("Error", FileReason.of(failure))
          .addKeyValue("Record", new String(line.toBytes(), StandardCharsets.UTF_8))
          .log("Writing the audit log failed");
    }
  }

  /** Throws BUSY from a failed write until the file can be written again. */
  void requireWritable() {
    if (lost > 0) {
      resume();
    }
  }

  private synchronized void resume() {
    try {
      if (lost > 0) {
        // The padding fails while only the rest of the last block is free.
        append(line("resumed").name("lost").number(lost), BLOCK_BYTES);
        lost = 0;
      }
    } catch (IOException failure) {
      throw new DefraException(
          ErrorCode.BUSY, "the audit log cannot be written", "Reason", FileReason.of(failure));
    }
  }

  private void append(JsonWriter line) throws IOException {
    append(line, 0);
  }

  private synchronized void append(JsonWriter line, int blanks) throws IOException {
    byte[] json = line.endObject().toBytes();
    ByteBuffer bytes = ByteBuffer.allocate(json.length + blanks + 2);
    if (hasPartialLine) {
      bytes.put((byte) '\n');
    }
    bytes
        .put(json)
        .put(" ".repeat(blanks).getBytes(StandardCharsets.US_ASCII))
        .put((byte) '\n')
        .flip();
    try (var file = Files.newByteChannel(settings.file(), APPEND, PrivateFiles.file())) {
      while (bytes.hasRemaining()) {
        file.write(bytes);
        hasPartialLine = bytes.hasRemaining();
      }
    } finally {
      hasPartialLine = hasPartialLine && !removePartialLine();
    }
  }
}
