package io.defradb.node;

import io.defradb.backup.TarReader;
import io.defradb.error.DefraException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides for one order whether files may have its documents. It looks into gzip, zip and tar
 * files, and ignores the times of files, because copying or packing an old file changes its time.
 * For one thread.
 */
final class CopySearch {
  private static final Pattern STORE_FILE = Pattern.compile("CURRENT|\\d{6,}\\.(sst|blob)");
  private static final Pattern MANIFEST = Pattern.compile("\\d{8}-[0-9a-f]{16}\\.json");
  private static final Pattern MANIFEST_TIME = Pattern.compile("\"time\":\"([^\"]+)\"");
  private static final Pattern CHUNK = Pattern.compile("[0-9a-f]{64}");
  private static final Pattern LOG = Pattern.compile("(?i).*\\.log([.-].*)?|audit\\.jsonl.*");
  private static final Pattern SPREADSHEET = Pattern.compile("(?i).*\\.(xls.?|ods)");
  private static final Pattern OPAQUE_NAME =
      Pattern.compile(
          "(?i).*\\.(tar(\\.\\w+)?|tgz|zip|7z|rar|bz2|xz|zst|lz4|cpio|gpg|pgp|age|enc|hprof|parquet|avro|bson|dump|sqlite3?|duckdb)");

  /** Matches the first bytes of the formats in {@link #OPAQUE_NAME} that have a signature. */
  private static final Pattern OPAQUE_HEAD =
      Pattern.compile(
          "7z\\xbc\\xaf|Rar!\\x1a|BZh\\d1AY|\\xfd7zXZ|\\x28\\xb5\\x2f\\xfd|\\x04\\x22\\x4d\\x18|07070[127]"
              + "|-----BEGIN (PGP MESSAGE|AGE)|age-encryption|Salted__|JAVA PROFILE|PAR1|Obj\\x01"
              + "|PGDMP|SQLite format 3|(?s:.{8}DUCK\\x40)");

  private static final int HEAD_BYTES = 512;
  private static final int NESTING_MAX = 6;
  private static final int MANIFEST_BYTES_MAX = 64 << 20;
  private static final int CHUNKS_MAX = 1_000_000;

  /** A lock file is smaller than this. */
  private static final int LOCK_BYTES_MAX = 40;

  private final ExportSearch exports;
  private final Instant erased;

  /** The file in which each chunk of a backup was seen. */
  private final Map<String, Path> chunks = new HashMap<>();

  private final Set<String> chunksOfLaterBackups = new HashSet<>();

  /** The reason why a file counts as a copy. */
  enum Finding {
    STORE("the store in %s may have the documents"),
    BACKUP("the backup %s may have the documents"),
    OPAQUE("the node cannot search %s, which may have the documents"),
    EXPORT("the export %s has the documents"),
    ROWS("the export %s has no DocIDs, and may have the documents");

    private final String text;

    Finding(String text) {
      this.text = text;
    }

    String describe(Path file) {
      boolean isInFolder = STORE_FILE.matcher(baseName(file.toString())).matches();
      return text.replace("%s", String.valueOf(isInFolder ? file.getParent() : file));
    }
  }

  /** Creates a search. The store was free of the documents at the time {@code erased}. */
  CopySearch(ExportSearch exports, Instant erased) {
    this.exports = exports;
    this.erased = erased;
  }

  /** Returns whether a name is usual for an export, an archive or a dump. */
  static boolean isNamedAsCopy(String name) {
    return ExportSearch.isNamedAsExport(name)
        || name.endsWith(".gz")
        || OPAQUE_NAME.matcher(name).matches()
        || SPREADSHEET.matcher(name).matches();
  }

  /**
   * Searches a file; {@code null} = it is not a copy.
   *
   * @param isExport whether the file counts as an export whatever its name and its beginning are
   */
  @Nullable Finding search(Path file, boolean isExport) throws IOException {
    String name = baseName(file.toString());
    if (Files.size(file) < LOCK_BYTES_MAX
        && !STORE_FILE.matcher(name).matches()
        && !isNamedAsCopy(name)) {
      return null; // closing a lock file would release its lock
    }
    try (InputStream in = Files.newInputStream(file)) {
      return search(file, name, in, isExport, 0);
    } catch (DefraException | IllegalArgumentException damagedArchive) {
      throw new IOException(damagedArchive);
    }
  }

  /** Returns a searched file with a part of a backup that no backup after the erasure uses. */
  Optional<Path> leftoverChunk() {
    chunks.keySet().removeAll(chunksOfLaterBackups);
    return chunks.values().stream().min(Path::compareTo);
  }

  private @Nullable Finding search(
      Path file, String name, InputStream content, boolean isExport, int depth) throws IOException {
    if (STORE_FILE.matcher(name).matches()) {
      return Finding.STORE;
    }
    if (depth > NESTING_MAX || chunks.size() + chunksOfLaterBackups.size() > CHUNKS_MAX) {
      return Finding.OPAQUE;
    }
    if (CHUNK.matcher(name).matches()) {
      chunks.put(name, file);
      return null;
    }
    if (MANIFEST.matcher(name).matches()) {
      return isLaterBackup(content) ? null : Finding.BACKUP;
    }
    InputStream in = unclosable(content);
    in.mark(HEAD_BYTES);
    String head = new String(in.readNBytes(HEAD_BYTES), StandardCharsets.ISO_8859_1);
    in.reset();
    if (head.isEmpty() || name.endsWith(".jar")) {
      return null;
    }
    if (head.startsWith("\u001f\u008b") || name.endsWith(".gz")) {
      try (var unpacked = new GZIPInputStream(in)) {
        return search(file, name.replaceFirst("\\.gz$", ""), unpacked, isExport, depth + 1);
      }
    }
    if (head.startsWith("PK\u0003\u0004") && !SPREADSHEET.matcher(name).matches()) {
      return searchZip(file, in, depth + 1);
    }
    if (TarReader.isArchive(head)) {
      return searchTar(file, in, depth + 1);
    }
    boolean isLog = LOG.matcher(name).matches();
    if (OPAQUE_HEAD.matcher(head).lookingAt()
        || OPAQUE_NAME.matcher(name).matches()
        || SPREADSHEET.matcher(name).matches()) {
      return isLog ? null : Finding.OPAQUE;
    }
    return exports.search(name, in, isExport && !isLog);
  }

  private @Nullable Finding searchZip(Path file, InputStream in, int depth) throws IOException {
    try (var zip = new ZipInputStream(in, StandardCharsets.ISO_8859_1)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Finding found = search(file, baseName(entry.getName()), zip, true, depth);
        if (found != null) {
          return found;
        }
      }
      return null;
    }
  }

  private @Nullable Finding searchTar(Path file, InputStream in, int depth) throws IOException {
    var tar = new TarReader(in);
    for (String name = tar.nextName(); name != null; name = tar.nextName()) {
      Finding found = search(file, baseName(name), tar, true, depth);
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  /** Returns whether a manifest is younger than the erasure, and then remembers its chunks. */
  private boolean isLaterBackup(InputStream in) throws IOException {
    String manifest = new String(in.readNBytes(MANIFEST_BYTES_MAX), StandardCharsets.ISO_8859_1);
    Matcher time = MANIFEST_TIME.matcher(manifest);
    try {
      if (!time.find() || !Instant.parse(time.group(1)).isAfter(erased)) {
        return false;
      }
    } catch (DateTimeException damaged) {
      return false;
    }
    CHUNK.matcher(manifest).results().forEach(chunk -> chunksOfLaterBackups.add(chunk.group()));
    return true;
  }

  private static String baseName(String path) {
    int end = Math.max(path.lastIndexOf('/'), path.lastIndexOf('\\'));
    return path.substring(end + 1);
  }

  /** Buffers the content of an entry, so that closing it leaves its archive open. */
  private static InputStream unclosable(InputStream content) {
    return new BufferedInputStream(content) {
      @Override
      public void close() {}
    };
  }
}
