package io.defradb.node;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.defradb.document.DocId;
import io.defradb.node.CopySearch.Finding;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Searches the content of files for exports of some documents. Logs and exported orders have DocIDs
 * without values, and do not count. The node no longer has the values, so every row without a DocID
 * can be one of the documents.
 */
final class ExportSearch {
  private static final JsonFactory JSON = new JsonFactory();
  private static final Pattern TABLE = Pattern.compile("(?i).*\\.(csv|tsv|ndjson)(\\..*)?");
  private static final Pattern EXPORT =
      Pattern.compile("(?i).*\\.(json|jsonl|ndjson|car|csv|tsv)(\\..*)?");
  private static final Pattern WITHOUT_VALUES =
      Pattern.compile("\\{\"time\":\"[^\"]+\",\"event\":|\\{[^{}\\n]{0,1500}\"docIDs\":");

  /** Matches a DocID as a JSON field or a column, and the header of an export with history. */
  private static final Pattern WITH_DOC_IDS =
      Pattern.compile(
          "\"_docID\": *\"bae-|\"@history\":|\\A[^\\n{]*\\b_docID\\b|(?s:\\A.{1,4}eroots)");

  private static final Pattern SQL_ROWS =
      Pattern.compile("(?im)^(INSERT\\s+INTO\\s|COPY\\s[^\\n]{1,4000}\\sFROM\\s+stdin)");

  private static final int PIECE_BYTES = 1 << 16;
  private static final int DOC_ID_CHARACTERS = 40;

  private final Set<String> docIds;
  private final Set<String> fields;

  /** Creates a search for documents whose collection has fields with the names {@code fields}. */
  ExportSearch(List<DocId> docIds, Collection<String> fields) {
    this.docIds = docIds.stream().map(DocId::text).collect(Collectors.toSet());
    this.fields = fields.stream().map(ExportSearch::letters).collect(Collectors.toSet());
  }

  static boolean isNamedAsExport(String name) {
    return EXPORT.matcher(name).matches();
  }

  /**
   * Searches the content of a file; {@code null} = it has none of the documents.
   *
   * @param isExport whether the file counts as an export whatever its name and its beginning are
   */
  @Nullable Finding search(String name, InputStream in, boolean isExport) throws IOException {
    String head = read(in).replaceFirst("\\A(\\xef\\xbb\\xbf|\\xff\\xfe|\\xfe\\xff)", "");
    if (head.isBlank() || WITHOUT_VALUES.matcher(head).lookingAt()) {
      return null;
    }
    boolean hasDocIds = WITH_DOC_IDS.matcher(head).find();
    if ((hasDocIds || isExport || isNamedAsExport(name)) && hasDocument(head, in)) {
      return Finding.EXPORT;
    }
    boolean isTable =
        TABLE.matcher(name).matches()
            || SQL_ROWS.matcher(head).find()
            || areFields(List.of(head.lines().findFirst().orElse("").split("[,;|\\t]")));
    return !hasDocIds && (isTable || hasJsonRow(head)) ? Finding.ROWS : null;
  }

  /** Returns whether a top-level object, or an object in an array, resembles a document. */
  private boolean hasJsonRow(String head) throws IOException {
    Deque<List<String>> open = new ArrayDeque<>();
    try (JsonParser json = JSON.createParser(head)) {
      for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
        if (token == JsonToken.START_OBJECT) {
          open.push(new ArrayList<>());
        } else if (token == JsonToken.FIELD_NAME) {
          open.element().add(json.currentName());
        } else if (token == JsonToken.END_OBJECT
            && areFields(open.pop())
            && !json.getParsingContext().inObject()) {
          return true;
        }
      }
      return false;
    } catch (JacksonException notJsonOrLongerThanTheHead) {
      return open.stream().anyMatch(this::areFields);
    }
  }

  /** Returns whether most of some names are those of the collection's fields. */
  private boolean areFields(List<String> names) {
    return 2 * names.stream().map(ExportSearch::letters).filter(fields::contains).count()
        > names.size();
  }

  private static String letters(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[\\s\"_-]", "");
  }

  private boolean hasDocument(String head, InputStream in) throws IOException {
    String piece = head;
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

  /** Reads the next piece without zero bytes, so that UTF-16 is found, too. Empty = the end. */
  private static String read(InputStream in) throws IOException {
    byte[] bytes = in.readNBytes(PIECE_BYTES);
    String text = new String(bytes, StandardCharsets.ISO_8859_1).replace("\0", "");
    return text.isEmpty() && bytes.length > 0 ? "?" : text;
  }
}
