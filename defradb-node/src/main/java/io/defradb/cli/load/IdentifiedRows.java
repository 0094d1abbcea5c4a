package io.defradb.cli.load;

import io.defradb.document.Value;
import io.defradb.file.DiskMap;
import java.io.Closeable;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Pairs rows with the documents that have their IDs. All rows come before the first document. */
final class IdentifiedRows implements Closeable {
  /** The kinds of IDs, in the order in which they are tried. */
  enum Kind {
    /** The cell in the column {@code _docID}. */
    DOC_ID,
    /** The DocID that the row would get. Such a document was created from an equal row. */
    ORIGIN,
    /** The values of the generated fields, or of the fields of {@code --match}. */
    FIELDS
  }

  /**
   * The rows and documents with one ID.
   *
   * @param values the values of the last row
   * @param isAnonymous whether that row is also compared by its values
   * @param docId the DocID of the last document
   * @param isEqual whether that document has these values
   */
  record Pair(
      Kind kind,
      long rows,
      Digest values,
      boolean isAnonymous,
      long documents,
      Digest docId,
      boolean isEqual) {
    boolean isUnique() {
      return rows == 1 && documents == 1;
    }
  }

  private final Target target;
  private final List<String> fields;
  private final boolean isMatch;
  private final boolean usesDocIds;
  private final boolean usesOrigins;
  private final DiskMap pairs;

  IdentifiedRows(FileSurvey.Result survey, List<String> match) throws IOException {
    this.target = survey.target();
    this.fields =
        !match.isEmpty() ? match : target.key().isEmpty() ? target.generated() : target.key();
    this.isMatch = !match.isEmpty();
    this.usesDocIds = match.isEmpty() && survey.docIdColumn() != null;
    this.usesOrigins = match.isEmpty() && target.key().isEmpty();
    this.pairs = new DiskMap(8, (usesDocIds ? 3 : 2) * survey.rows());
  }

  void addRow(Draft row, Digest values, boolean isAnonymous) throws IOException {
    for (Map.Entry<Kind, Digest> id : ids(row).entrySet()) {
      Pair pair = get(id);
      put(id, new Pair(pair.kind(), pair.rows() + 1, values, isAnonymous, 0, pair.docId(), false));
    }
  }

  /** Adds a document, and returns its pair; {@code null} if no row has one of its IDs. */
  @Nullable Pair addDocument(String docId, Function<String, Value> stored, Digest values)
      throws IOException {
    Pair first = null;
    for (Map.Entry<Kind, Digest> id : ids(docId, docId, stored).entrySet()) {
      Pair old = get(id);
      if (old.rows() > 0 && (first == null || old.kind() != Kind.ORIGIN)) {
        var pair =
            new Pair(
                old.kind(),
                old.rows(),
                old.values(),
                old.isAnonymous(),
                old.documents() + 1,
                Digest.ofDocId(docId),
                values.equals(old.values()));
        put(id, pair);
        first = first == null ? pair : first;
      }
    }
    return first;
  }

  /** Returns the pair of a row; {@code null} if the row is new, and matches no other row. */
  @Nullable Pair find(Draft row) throws IOException {
    for (Map.Entry<Kind, Digest> id : ids(row).entrySet()) {
      Pair pair = get(id);
      if (pair.documents() > 0 || (isMatch && pair.rows() > 1)) {
        return pair;
      }
    }
    return null;
  }

  /** Returns the name of a kind of ID, for a message. */
  String name(Kind kind) {
    return kind == Kind.FIELDS ? String.join(" and ", fields) : Target.DOC_ID;
  }

  private Map<Kind, Digest> ids(Draft row) {
    return ids(row.docId(), usesOrigins ? target.docId(row::value) : "", row::value);
  }

  private Map<Kind, Digest> ids(
      @Nullable String docId, String origin, Function<String, Value> values) {
    Map<Kind, Digest> ids = new EnumMap<>(Kind.class);
    if (usesDocIds && docId != null) {
      var text = new Value.Text(docId);
      ids.put(Kind.DOC_ID, Digest.of(List.of(Target.DOC_ID), name -> text));
    }
    if (usesOrigins) {
      ids.put(Kind.ORIGIN, Digest.ofDocId(origin));
    }
    if (!fields.isEmpty()) {
      ids.put(Kind.FIELDS, Digest.of(fields, target.normalized(values)));
    }
    return ids;
  }

  private Pair get(Map.Entry<Kind, Digest> id) throws IOException {
    long[] at = pairs.get(id.getValue());
    return new Pair(
        id.getKey(),
        at[0],
        new Digest(at[1], at[2]),
        at[3] == 1,
        at[4],
        new Digest(at[5], at[6]),
        at[7] == 1);
  }

  private void put(Map.Entry<Kind, Digest> id, Pair pair) throws IOException {
    pairs.put(
        id.getValue(),
        pair.rows(),
        pair.values().high(),
        pair.values().low(),
        pair.isAnonymous() ? 1 : 0,
        pair.documents(),
        pair.docId().high(),
        pair.docId().low(),
        pair.isEqual() ? 1 : 0);
  }

  @Override
  public void close() throws IOException {
    pairs.close();
  }
}
