package io.defradb.node;

import io.defradb.document.DocId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipInputStream;

/**
 * Searches files for exports of some documents. Logs and exported orders have DocIDs without
 * values, and do not count.
 */
final class ExportSearch {
  private static final Pattern EXPORT =
      Pattern.compile("(?i).*\\.(json|jsonl|ndjson|car|csv|tsv)(\\..*)?");
  private static final Pattern WITHOUT_VALUES =
      Pattern.compile("\\{\"time\":\"[^\"]+\",\"event\":|\\{[^{}\\n]{0,1500}\"docIDs\":");
  private static final Pattern DOC_ID_MEMBER =
      Pattern.compile("\"_docID\": ?\"bae-|\\A\\W{0,4}_docID\\b");
  private static final int PIECE_BYTES = 1 << 16;
  private static final int DOC_ID_CHARACTERS = 40;

  private final Set<String> docIds;

  ExportSearch(List<DocId> docIds) {
    this.docIds = docIds.stream().map(DocId::text).collect(Collectors.toSet());
  }

  static boolean isNamedAsExport(String name) {
    return EXPORT.matcher(name).matches();
  }

  /**
   * Returns whether a file has one of the documents.
   *
   * @param isExport whether the file counts as an export whatever its name and its beginning are
   */
  boolean isIn(Path file, boolean isExport) throws IOException {
    String name = file.getFileName().toString().toLowerCase(Locale.ROOT);
    if (Files.size(file) < DOC_ID_CHARACTERS) {
      return false; // closing a lock file would release its lock
    }
    try (InputStream raw = Files.newInputStream(file);
        InputStream in = name.endsWith(".gz") ? new GZIPInputStream(raw) : raw) {
      return name.endsWith(".zip") || name.endsWith(".xlsx")
          ? isInZip(in)
          : isIn(in, isExport || isNamedAsExport(name));
    }
  }

  private boolean isInZip(InputStream in) throws IOException {
    try (var zip = new ZipInputStream(in, StandardCharsets.ISO_8859_1)) {
      while (zip.getNextEntry() != null) {
        if (isIn(zip, true)) {
          return true;
        }
      }
      return false;
    }
  }

  private boolean isIn(InputStream in, boolean isExport) throws IOException {
    String piece = read(in);
    if (WITHOUT_VALUES.matcher(piece).lookingAt()
        || !(isExport || DOC_ID_MEMBER.matcher(piece).find())) {
      return false;
    }
    for (String text = ""; !piece.isEmpty(); piece = read(in)) {
      text = text.substring(Math.max(0, text.length() - DOC_ID_CHARACTERS)) + piece;
      for (int at = text.indexOf("bae-");
          at >= 0 && at + DOC_ID_CHARACTERS <= text.length();
          at = text.indexOf("bae-", at + 1)) {
        if (docIds.contains(text.substring(at, at + DOC_ID_CHARACTERS))) {
          return true;
        }
      }
    }
    return false;
  }

  private static String read(InputStream in) throws IOException {
    return new String(in.readNBytes(PIECE_BYTES), StandardCharsets.ISO_8859_1);
  }
}
