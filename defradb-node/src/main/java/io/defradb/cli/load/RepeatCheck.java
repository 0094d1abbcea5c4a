package io.defradb.cli.load;

import io.defradb.cli.cell.Field;
import io.defradb.cli.cell.MongoTypes;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.rows.Notes;
import io.defradb.cli.rows.Row;
import io.defradb.cli.rows.RowSource;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import java.io.Closeable;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Compares a file with the stored documents before anything is written, and decides what becomes of
 * each row. A row finds its document by an ID, or else by equal values. Equal values prove nothing,
 * because two sales can be equal, so the user must decide about them.
 */
public final class RepeatCheck implements Closeable {
  /** The action for a row. */
  public sealed interface Action {}

  /** The row is sent as a new document. The node still recognizes its key. */
  public record Create(Draft row) implements Action {}

  /** The row is sent like a new document, and changes the document that has its key. */
  public record Overwrite(Draft row) implements Action {}

  /** The row is already stored. */
  public record Skip() implements Action {}

  /** The row updates a document. */
  public record Update(Draft row, String docId) implements Action {}

  /** Ends the reason for a row whose key is stored with other values. */
  public static final String UPSERT_HINT = "; --upsert updates the document";

  private static final String REMEDIES =
      "--match FIELD --upsert updates the rows that FIELD identifies and adds "
          + "the others, --skip-existing adds only the rows that equal no document, "
          + "and --append adds all rows";

  private final FileSurvey.Result survey;
  private final Target target;
  private final RepeatChoices choices;

  /** Whether the node compares the rows by their key, so that only edited keys must be found. */
  private final boolean isByKey;

  private final boolean keepsEqualRows;
  private final List<String> compared;
  private final List<Field> omitted;
  private final IdentifiedRows identified;
  private final EqualRows equal;
  private final CorrectedColumn corrected;
  private final RewrittenCodes codes;
  private final SurplusCopies copies;
  private final ReusedIds reused;
  private final RoundedKeys rounded;
  private final ColumnMongoTypes columnTypes;
  private final Notes notes;

  /** Whether the decision about a row needs the values of its document. */
  private final boolean needsDocuments;

  private final PairedDocuments documents;

  /** Maps the stored fields that rows lack to the place of the first such row. */
  private final Map<String, String> lacking = new LinkedHashMap<>();

  private boolean hasRun;
  private long storedDocuments;
  private long identifiedRows;
  private long changedRows;
  private long changedDocuments;

  /** Whether a document equals a row, but also has values for which the file has no column. */
  private boolean hasPartialRows;

  /** Prepares a check. Until it has run, every row counts as new. */
  public RepeatCheck(FileSurvey.Result survey, RepeatChoices given, Notes notes)
      throws IOException {
    for (String name : given.match()) {
      if (!survey.fields().contains(name)) {
        throw new CommandException(
            "--match names %s, but the file fills: %s"
                .formatted(name, String.join(", ", survey.fields())));
      }
    }
    this.survey = survey;
    this.target = survey.target();
    this.choices = given.forTarget(target);
    this.notes = notes;
    this.isByKey = target.hasNaturalKey() && choices.match().isEmpty();
    this.keepsEqualRows = !target.generatedIdentity().isEmpty();
    this.compared = isByKey ? target.key() : survey.contentFields();
    this.omitted = target.fields().stream().filter(it -> !compared.contains(it.name())).toList();
    this.identified = new IdentifiedRows(survey, choices.match());
    this.equal = new EqualRows(survey.rows());
    this.corrected = new CorrectedColumn(target, compared);
    this.copies = new SurplusCopies(survey.rows());
    this.codes = new RewrittenCodes(survey, choices.match());
    this.reused = new ReusedIds(survey);
    this.rounded = new RoundedKeys(survey, choices.match());
    this.columnTypes = new ColumnMongoTypes(survey, notes);
    this.needsDocuments =
        changesRows() || choices.isUpsert() || (!target.key().isEmpty() && choices.isSkipping());
    this.documents = new PairedDocuments(needsDocuments ? survey.rows() : 0);
  }

  /** Returns whether a document determines what is sent for its row, or whether anything is. */
  private boolean changesRows() {
    return target.fields().contains(MongoTypes.FIELD)
        || (!target.key().isEmpty() && (choices.isDryRun() || survey.indexField() != null));
  }

  /** Returns whether the comparison makes the counts exact, even if it is not needed. */
  public boolean isUseful() {
    return needsDocuments || isNeeded();
  }

  /** Returns whether another import can add the same rows without the node recognizing them. */
  public boolean canDouble() {
    return !isByKey && (keepsEqualRows || isByMatch());
  }

  /** Returns the number of documents that were compared. */
  public long storedDocuments() {
    return storedDocuments;
  }

  /** Returns how many more documents have the values of rows than the file has such rows. */
  public long surplusCopies() {
    return copies.count();
  }

  /** Returns false if the node's comparison by key is sufficient. */
  public boolean isNeeded() {
    return !isByKey
        || survey.docIdColumn() != null
        || changesRows()
        || rounded.isPossible()
        || !survey.codeFields().isEmpty();
  }

  /**
   * Returns whether {@code --match} identifies the rows, so that they must differ from each other.
   */
  public boolean isByMatch() {
    return !choices.match().isEmpty();
  }

  /** Returns whether the rows were compared with the documents. */
  public boolean hasRun() {
    return hasRun;
  }

  /** Reads the file and the collection. */
  public void run(RowSource source, DocumentMaker maker, StoredRows stored)
      throws IOException, InterruptedException {
    source.read(row -> addRow(row, maker));
    stored.read(target.name(), this::addDocument);
    if (notes.isNew("codes")) {
      codes.report(choices.isVerbatim(), notes);
    }
    if (survey.indexField() != null
        && identifiedRows + equal.pairs() > 0
        && notes.isNew("row numbers")) {
      notes.print(
          ("The unnamed column %1$s counts as row numbers, and is not compared. If it has"
                  + " values, write the name %1$s into the header.")
              .formatted(survey.indexField()));
    }
    hasRun = true;
  }

  /** Returns whether the rows need other generated IDs, because other rows may have theirs. */
  public boolean hasReusedIds() {
    return reused.isFound(choices.selectsRows());
  }

  /** Throws unless it is decided what becomes of rows that have needed other generated IDs. */
  public void requireDecidedAboutOtherRows() {
    if (identifiedRows == 0 && !choices.isSkipping() && !isByMatch()) {
      throw question("rows of this file that were read with other flags", REMEDIES);
    }
  }

  private void addRow(Row row, DocumentMaker maker) throws IOException {
    Draft draft;
    try {
      draft = maker.make(row);
      requireMatchValues(draft);
    } catch (DefraException invalid) {
      return; // the pass that stores the rows reports it
    }
    codes.addRow(draft, row.line());
    Digest values = digest(draft::value);
    reused.addRow(draft, values);
    identified.addRow(draft, values, isAnonymous(draft));
    if (canDouble() && (isByMatch() || isAnonymous(draft))) {
      copies.addRow(likeness(draft::value, values));
    }
    if (isAnonymous(draft)) {
      equal.addRow(values);
      corrected.addRow(target.normalized(draft::value));
    }
  }

  private Digest digest(Function<String, Value> values) {
    return Digest.of(compared, target.normalized(values));
  }

  /** Returns the digest that is equal for two copies of a row. */
  private Digest likeness(Function<String, Value> values, Digest content) {
    return isByMatch() ? Digest.of(choices.match(), target.normalized(values)) : content;
  }

  private void requireMatchValues(Draft row) {
    for (String name : choices.match()) {
      Value value = row.value(name);
      if (value.isNull() || value.equals(new Value.Text("")) || row.generated().containsKey(name)) {
        throw new CommandException("the field " + name + " of --match has no value");
      }
    }
  }

  /** Returns whether no field of a row says that it differs from an equal document. */
  private boolean isAnonymous(Draft row) {
    return !isByKey && choices.match().isEmpty() && (!keepsEqualRows || !row.generated().isEmpty());
  }

  private void addDocument(StoredRow document) throws IOException {
    Function<String, Value> stored = document.values(target);
    codes.addDocument(stored);
    Digest values = digest(stored);
    storedDocuments++;
    reused.addDocument(document.docId(), stored, values);
    columnTypes.addDocument(stored);
    if (canDouble()) {
      copies.addDocument(likeness(stored, values));
    }
    IdentifiedRows.Pair pair = identified.addDocument(document.docId(), stored, values);
    if (pair == null) {
      rounded.addDocument(document.docId(), stored);
    }
    if (pair != null) {
      count(pair);
      if (needsDocuments) {
        documents.add(document);
      }
    } else if (equal.addDocument(values)) {
      hasPartialRows |=
          omitted.stream().anyMatch(it -> !stored.apply(it.name()).equals(it.initialValue()));
    } else if (equal.unpairedRows() > 0) {
      corrected.addDocument(target.normalized(stored));
    }
  }

  private void count(IdentifiedRows.Pair pair) throws IOException {
    if (pair.documents() > 1) {
      return;
    }
    identifiedRows++;
    if (pair.isAnonymous()) {
      equal.removeRow(pair.values());
    }
    if (!pair.isEqual() && pair.kind() == IdentifiedRows.Kind.ORIGIN) {
      changedDocuments++;
    } else if (!pair.isEqual() && pair.isUnique() && !isLeftToNode(pair)) {
      changedRows++;
    }
  }

  /** Returns whether the pair has the same key, by which the node compares or updates it. */
  private boolean isLeftToNode(IdentifiedRows.Pair pair) {
    return !target.key().isEmpty()
        && choices.match().isEmpty()
        && pair.kind() == IdentifiedRows.Kind.FIELDS;
  }

  /** Throws an error that names the flags which decide, if rows could be doubled or overwritten. */
  public void requireDecided() {
    if (isByKey) {
      return;
    }
    boolean canUpdate =
        !target.key().isEmpty()
            || !choices.match().isEmpty()
            || survey.hasIds()
            || identifiedRows == survey.rows();
    if (choices.isUpsert() && !canUpdate && !(keepsEqualRows && identifiedRows > 0)) {
      throw new CommandException(
          "--upsert needs a collection with a @key, an export with its IDs, or "
              + "--match with the fields that identify a row");
    }
    if (!choices.isSkipping()) {
      requireNoRepeats();
    } else if (keepsEqualRows && equal.unpairedRows() > 0) {
      notes.print(
          ("Rows that equal no document count as new (%s). If the file has changed, even in"
                  + " its order, this brings back the rows of deleted and erased documents.")
              .formatted(equal.unpairedRows()));
    }
    if (changedDocuments > 0 && !choices.isUpsert()) {
      notes.print(
          ("Documents that have changed since their import stay as they are (%s); "
                  + "--upsert overwrites them.")
              .formatted(changedDocuments));
    }
    if (equal.unpairedRows() > 0 && equal.unpairedDocuments() > 0) {
      notes.print(
          ("%s already has documents that are not in this file (%s). They stay, and "
                  + "the new rows (%s) are added; --match FIELD --upsert would update "
                  + "documents instead.")
              .formatted(target.name(), equal.unpairedDocuments(), equal.unpairedRows()));
    }
  }

  private void requireNoRepeats() {
    if (changedRows > 0 && !choices.isUpsert()) {
      throw question(
          changedRows + " of the " + survey.rows() + " rows with other values",
          "--upsert updates their documents, and --skip-existing leaves them as they are");
    }
    if (survey.hasIds() && identifiedRows > 0 && keepsEqualRows && equal.pairs() > 0) {
      throw question(
          equal.pairs() + " of the rows without an ID",
          "--upsert --skip-existing skips these rows, updates the edited ones, and adds "
              + "the others. A new export has the IDs of all rows");
    }
    if (survey.hasIds()
        && identifiedRows > 0
        && equal.unpairedRows() > 0
        && equal.unpairedDocuments() > 0) {
      throw question(
          "documents that are not in this file (%s), which its rows without an ID (%s) could correct"
              .formatted(equal.unpairedDocuments(), equal.unpairedRows()),
          "--upsert --skip-existing adds these rows as new ones, and --match FIELD --upsert updates "
              + "the documents that FIELD identifies. A new export has the IDs of all rows");
    }
    long known = identifiedRows + equal.pairs();
    // Without generated IDs, equal rows are one document, but a corrected row would be another.
    boolean seemsCorrected =
        !keepsEqualRows
            && !survey.hasIds()
            && equal.unpairedRows() > 0
            && equal.unpairedDocuments() > 0
            && equal.unpairedDocuments() <= known;
    if (seemsCorrected || (equal.pairs() > 0 && (keepsEqualRows || hasPartialRows))) {
      throw question(known + " of the " + survey.rows() + " rows", REMEDIES);
    }
    String similar = corrected.find();
    if (similar != null && equal.unpairedRows() > known) {
      throw question(similar, REMEDIES);
    }
  }

  private CommandException question(String finding, String remedies) {
    return new CommandException(
        target.name() + " already has " + finding + ", so nothing was stored: " + remedies);
  }

  /** Decides about the next row. Throws a {@code DefraException} if it must be rejected. */
  public Action decide(Draft draft, String place) throws IOException {
    requireMatchValues(draft);
    if (!hasRun) {
      return new Create(draft);
    }
    IdentifiedRows.Pair pair = identified.find(draft);
    if (pair == null) {
      rounded.requireNew(draft);
      // Without a key, MongoDB types would change the DocID that recognizes a repeated row.
      return isAnonymous(draft) && equal.take(digest(draft::value))
          ? new Skip()
          : new Create(isByKey ? columnTypes.apply(draft, name -> Value.NULL) : draft);
    }
    if (isLeftToNode(pair) || (isByKey && pair.isEqual() && pair.isUnique())) {
      return needsDocuments ? decideByKey(draft, place, stored(pair)) : new Create(draft);
    }
    if (isByKey && !pair.isUnique()) {
      return new Create(draft);
    }
    if (isByKey) {
      throw new CommandException(
          "the document with this _docID has another key, which cannot be changed: "
              + "empty the _docID to add a document");
    }
    if (!pair.isUnique()) {
      throw new CommandException(
          "several %s have this %s, so the row's document is unclear"
              .formatted(pair.rows() > 1 ? "rows" : "documents", identified.name(pair.kind())));
    }
    Draft row = needsDocuments ? keepMongoFields(draft, place, stored(pair)) : draft;
    if (pair.isEqual() || !choices.isUpsert()) {
      return new Skip();
    }
    requireNoLoss(row, stored(pair));
    return new Update(columnTypes.apply(row, stored(pair)), pair.docId().docId());
  }

  /** Throws if an update would remove what the file's author has probably never seen. */
  private void requireNoLoss(Draft row, Function<String, Value> stored) {
    for (String name : target.protectedFields()) {
      boolean isCleared = Value.NULL.equals(row.given().get(name)) && !stored.apply(name).isNull();
      if (isCleared && !choices.clearsProtected()) {
        throw new CommandException(
            (name
                + " has no value, but is protected, so an export may have hidden it: --ignore"
                + " with this column keeps the stored value, and --clear-protected removes it"));
      }
    }
    if (survey.isCsv()) {
      RoundedDigits.requireNone(row, stored);
    }
  }

  private Function<String, Value> stored(IdentifiedRows.Pair pair) throws IOException {
    return documents.get(pair.docId()).values(target);
  }

  /** Prepares a row for the node's comparison, or predicts its result in a dry run. */
  private Action decideByKey(Draft draft, String place, Function<String, Value> stored) {
    Draft row = keepMongoFields(draft, place, stored);
    if (choices.isUpsert()) {
      requireNoLoss(row, stored);
      return row.differences(stored).isEmpty()
          ? new Create(row)
          : new Overwrite(columnTypes.apply(row, stored));
    }
    if (choices.isSkipping()) {
      return new Skip();
    }
    String index = survey.indexField();
    if (index != null) {
      row = row.with(index, stored.apply(index));
    }
    if (!choices.isDryRun()) {
      return new Create(row);
    }
    List<String> different = row.differences(stored);
    if (different.isEmpty()) {
      return new Skip();
    }
    throw new CommandException(
        "the document with this key differs in " + String.join(", ", different) + UPSERT_HINT);
  }

  /** Keeps the types of the fields that a row from MongoDB lacks, and collects these fields. */
  private Draft keepMongoFields(Draft row, String place, Function<String, Value> stored) {
    if (!target.fields().contains(MongoTypes.FIELD)) {
      return row;
    }
    String types = MongoTypes.FIELD.name();
    if (survey.replacesMongoTypes() && row.given().containsKey(MongoTypes.ID)) {
      requireSameIdType(row::value, stored);
    }
    for (Field field : target.fields()) {
      String name = field.name();
      boolean isLacking =
          !row.given().containsKey(name)
              && !name.equals(types)
              && !target.generated().contains(name);
      if (isLacking && !stored.apply(name).equals(field.initialValue())) {
        lacking.putIfAbsent(name, place);
      }
    }
    if (survey.replacesMongoTypes()) {
      return row.with(
          types, MongoTypes.merge(row.value(types), stored.apply(types), row.given().keySet()));
    }
    return survey.keepsMongoTypes() ? row.with(types, stored.apply(types)) : row;
  }

  private static void requireSameIdType(
      Function<String, Value> row, Function<String, Value> stored) {
    String types = MongoTypes.FIELD.name();
    Value id = row.apply(MongoTypes.ID);
    String ofRow = MongoTypes.typeOfId(id, row.apply(types));
    String ofDocument = MongoTypes.typeOfId(id, stored.apply(types));
    if (id.equals(stored.apply(MongoTypes.ID)) && !ofRow.equals(ofDocument)) {
      throw new CommandException(
          ("_id has the type %s, but is stored with the type %s, which is another document in"
                  + " MongoDB: write it in the stored type, or give it another value")
              .formatted(ofRow, ofDocument));
    }
  }

  /** Names the stored fields that the decided rows lack. */
  public void reportLacking() {
    if (!lacking.isEmpty()) {
      notes.print(
          ("Warning: documents keep the %s %s although their rows have no such value, as in %s; "
                  + "a null with --upsert removes a value.")
              .formatted(
                  lacking.size() == 1 ? "field" : "fields",
                  String.join(", ", lacking.keySet()),
                  lacking.values().iterator().next()));
    }
  }

  @Override
  public void close() throws IOException {
    try (identified;
        codes;
        copies;
        reused;
        rounded;
        documents) {
      equal.close();
    }
  }
}
