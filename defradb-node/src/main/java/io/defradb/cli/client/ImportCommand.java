package io.defradb.cli.client;

import io.defradb.cli.cell.Field;
import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Flag;
import io.defradb.cli.load.ColumnChoices;
import io.defradb.cli.load.DanglingLinks;
import io.defradb.cli.load.DocumentMaker;
import io.defradb.cli.load.FieldNames;
import io.defradb.cli.load.FileSurvey;
import io.defradb.cli.load.RelationKeys;
import io.defradb.cli.load.RepeatCheck;
import io.defradb.cli.load.RepeatChoices;
import io.defradb.cli.load.Spelling;
import io.defradb.cli.load.StoredRows;
import io.defradb.cli.load.Target;
import io.defradb.cli.rows.CsvSource;
import io.defradb.cli.rows.InputFile;
import io.defradb.cli.rows.InputText;
import io.defradb.cli.rows.JsonSource;
import io.defradb.cli.rows.Notes;
import io.defradb.cli.rows.RejectFile;
import io.defradb.cli.rows.Row;
import io.defradb.cli.rows.RowSource;
import io.defradb.client.oneshot.OneShotClient;
import io.defradb.error.DefraException;
import io.defradb.text.ControlCharacters;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The CLI command {@code defradb client import}, which stores the rows of a CSV or JSON file as
 * documents. It stores nothing until it has read the whole file, and compared it with the
 * collection.
 */
final class ImportCommand {
  /** A surveyed file, with the collections to which its rows refer. */
  private record Input(
      InputFile file,
      RowSource source,
      FileSurvey.Result survey,
      boolean isNew,
      Map<String, Target> related,
      RelationKeys relations) {}

  private final Call call;
  private final FileFlags flags;
  private final NodeCall node;
  private final Notes notes;
  private final StoredRows stored;

  /** Describes the rows that are not stored as the file has them. Any entry fails the command. */
  private final List<String> faults = new ArrayList<>();

  private ImportCommand(Call call) {
    this.call = call;
    this.flags = new FileFlags(call);
    this.node = NodeCall.of(call);
    this.notes = new Notes(call.console().err());
    this.stored = CollectionSnapshot.reader(node, "comparison with", notes);
  }

  static Command command() {
    return Command.named(
            "import",
            "Store the rows of a CSV, NDJSON or mongoexport file as documents",
            call -> new ImportCommand(call).run())
        .taking(Arguments.exactly(1, "<file | ->"))
        .with(
            FileFlags.COLLECTION,
            Flag.on("append", "Add the rows without comparing them with the stored documents"),
            Flag.on("clear-protected", "Let empty cells remove the values of protected fields"),
            Flag.on("codes-as-numbers", "Let fields for numbers take cells such as 007 and +49"),
            Flag.list("columns", "Names of the columns, for a CSV file without a header"),
            Flag.on("create", "Create the collection if it is missing, with inferred types"),
            Flag.text("dates", "Meaning of numeric dates: dmy, mdy, ymd, excel, unix or unix-ms"),
            Flag.text("decimal", "Decimal mark of CSV: a point or a comma"),
            Flag.text("delimiter", "Character between the cells of CSV, or tab"),
            Flag.on("dry-run", "Check the file, and change nothing on the node"),
            Flag.text("encoding", "Encoding of a file that is not Unicode, such as windows-1252"),
            Flag.on("fill", "Like --upsert, but set only empty fields, and add no documents"),
            Flag.number("first-year", "Earliest year that a year of two digits can mean"),
            Flag.text("format", "csv, ndjson or mongo; default: by the content"),
            Flag.list("ignore", "Columns that are not imported"),
            Flag.list("key", "Fields that identify a row, with --create"),
            Flag.list("match", "Fields by which rows find their documents, instead of a key"),
            Flag.list("null", "Strings in CSV that mean no value, such as NA"),
            Flag.text("quote", "Quote character of CSV, or none"),
            Flag.text(
                "rejects", "File for rejected rows; default: COLLECTION.rejects.csv or .ndjson"),
            Flag.list("rename", "Fields of columns, as COLUMN=FIELD"),
            Flag.number("skip", "Number of lines before the header of CSV"),
            Flag.on("skip-existing", "Add only the rows that the collection does not have"),
            Flag.number("skip-last", "Number of rows at the end of CSV that are not data"),
            Flag.text("time-zone", "Zone of dates that have none").withDefault("\"UTC\""),
            Flag.on("trim", "Remove the blanks around unquoted cells of CSV"),
            Flag.list("types", "Types instead of the inferred ones, as FIELD:TYPE"),
            Flag.on(
                "unescape-formulas",
                "Remove the apostrophes that an export has put before formulas"),
            Flag.on("upsert", "Update the documents that have the key or ID of a row"),
            Flag.on("verbatim", "Keep text as it is written where it could have another meaning"))
        .requiring("collection");
  }

  private void run() throws IOException, InterruptedException {
    String name = flags.collection();
    ColumnChoices choices = flags.columns();
    Spelling spelling = flags.spelling();
    RepeatChoices repeats = flags.repeats();
    Target existing = CollectionList.find(node, name);
    if (existing == null && !call.isOn("create")) {
      throw new CommandException(
          "no such collection: " + name + "; --create infers it from the file");
    }
    if (!FieldNames.isValid(name)) {
      throw new CommandException("the name of a collection has only Latin letters, digits and _");
    }
    if (existing != null) {
      requireAsDescribed(existing, choices);
    }
    try (InputFile file = InputFile.open(call.console(), flags.file())) {
      RowSource source = source(InputText.of(file, flags.encoding()), existing, choices);
      FileSurvey.Result survey =
          new FileSurvey(name, existing, choices, spelling, notes).run(source);
      Map<String, Target> related = CollectionList.related(node, survey.target());
      try (var relations = new RelationKeys(related)) {
        relations.load(survey, source, stored);
        var input = new Input(file, source, survey, existing == null, related, relations);
        if (!compareAndStore(input, repeats, "")) {
          compareAndStore(input, repeats, flags.rowNumbering());
        }
      }
    }
    if (!faults.isEmpty()) {
      throw new CommandException(ControlCharacters.escape(String.join(". Also, ", faults)));
    }
  }

  /** Throws unless a collection has the types and the key that the flags would have given it. */
  private static void requireAsDescribed(Target existing, ColumnChoices choices) {
    boolean isEqual =
        choices.key().isEmpty() || Set.copyOf(choices.key()).equals(Set.copyOf(existing.key()));
    for (Map.Entry<String, String> type : choices.types().entrySet()) {
      Field field = existing.field(type.getKey());
      Field wanted = Objects.requireNonNull(Field.of(type.getKey(), type.getValue()));
      isEqual &=
          field != null
              && (field.kind() == wanted.kind()
                  || (wanted.isDecimal() && existing.key().contains(field.name())));
    }
    if (!isEqual) {
      throw new CommandException(
          existing.name()
              + " exists with other types or another key: remove --types and --key, or name a new collection");
    }
  }

  /**
   * Imports the rows. Returns false, and stores nothing, if they need a numbering of their own.
   *
   * @param numbering also determines the generated IDs; empty = the rows get the file's usual IDs
   */
  private boolean compareAndStore(Input input, RepeatChoices repeats, String numbering)
      throws IOException, InterruptedException {
    FileSurvey.Result survey = input.survey();
    RowSource source = input.source();
    String name = survey.target().name();
    String salt = flags.appendedName() + numbering;
    try (var check = new RepeatCheck(survey, repeats, notes)) {
      Optional<Boolean> hasDocuments =
          !input.isNew() && !call.isOn("append") && check.isUseful()
              ? CollectionSnapshot.hasDocuments(node, name)
              : Optional.of(false);
      if (hasDocuments.isEmpty() && check.isNeeded()) {
        reportUnreadable(survey.target(), repeats);
      }
      boolean isCompared = hasDocuments.orElse(false);
      if (isCompared || check.isByMatch()) {
        try (var maker = new DocumentMaker(survey, input.file(), salt, input.relations())) {
          check.run(source, maker, isCompared ? stored : (collection, visitor) -> {});
        }
      }
      if (!numbering.isEmpty()) {
        check.requireDecidedAboutOtherRows();
      } else if (check.hasReusedIds()) {
        return false;
      }
      check.requireDecided();
      try (RejectFile rejects = rejects(name, source);
          var maker = new DocumentMaker(survey, input.file(), salt, input.relations())) {
        if (input.isNew()) {
          create(survey.target());
        }
        // Unless the comparison has skipped the stored keys, the node must skip them.
        String skip = repeats.isSkipping() && hasDocuments.isEmpty() ? "skipExisting" : "skipEqual";
        long added = store(source, survey, maker, check, skip, rejects);
        if (added > 0
            && check.canDouble()
            && !call.isOn("append")
            && hasDocuments.isPresent()
            && hasOtherCount(name, check.storedDocuments() + added)) {
          try (var again = new DocumentMaker(survey, input.file(), salt, input.relations())) {
            requireNoNewCopies(source, survey, again, check.surplusCopies());
          }
        }
        faults.addAll(
            new DanglingLinks(linked(input.related(), survey), survey).find(source, stored));
        if (rejects.count() > 0) {
          if (!call.isOn("dry-run")) {
            input.relations().reportMissing(survey, source, stored, notes);
          }
          List<String> needed = flags.givenForValues();
          faults.add(
              "%s of %s rows were rejected: correct them in %s, and import that file%s"
                  .formatted(
                      rejects.count(),
                      survey.rows(),
                      rejects.path(),
                      needed.isEmpty() ? "" : " with the same " + String.join(", ", needed)));
        }
      }
    }
    return true;
  }

  private boolean hasOtherCount(String collection, long expected) throws IOException {
    try {
      return CollectionList.count(node, collection) != expected;
    } catch (CommandException notCounted) { // a limit of queries does not apply to a snapshot
      return CollectionSnapshot.hasDocuments(node, collection).isPresent();
    }
  }

  /** Throws if another writer has added rows of the file since it was compared. */
  private void requireNoNewCopies(
      RowSource source, FileSurvey.Result survey, DocumentMaker maker, long copiesBefore)
      throws IOException, InterruptedException {
    var unprinted = new Notes(new PrintStream(OutputStream.nullOutputStream()));
    try (var check = new RepeatCheck(survey, flags.repeats(), unprinted)) {
      check.run(source, maker, stored);
      if (check.surplusCopies() > copiesBefore) {
        throw new CommandException(
            ("%s rows are now in %s twice, because another import or writer has added them at the"
                    + " same time: delete the copies, and import one file after the other, or declare a @key")
                .formatted(check.surplusCopies() - copiesBefore, survey.target().name()));
      }
    }
  }

  /** Returns the related collections in which the file's DocIDs can be looked up. */
  private Map<String, Target> linked(Map<String, Target> related, FileSurvey.Result survey) {
    Map<String, Target> linked = new HashMap<>(related);
    linked.keySet().retainAll(survey.relationsByDocId());
    linked
        .values()
        .removeIf(other ->
            (call.isOn("dry-run") && other.name().equals(survey.target().name()))
                || CollectionSnapshot.hasDocuments(node, other.name()).isEmpty());
    return linked;
  }

  /** Warns that the rows cannot be compared, or throws if a flag depends on that. */
  private void reportUnreadable(Target target, RepeatChoices repeats) {
    String problem =
        "you may not read " + target.name() + ", so rows that it already has cannot be found";
    if (repeats.isSkipping()
        || !repeats.match().isEmpty()
        || (repeats.isUpsert() && target.key().isEmpty())) {
      throw new CommandException(problem);
    }
    notes.print("Warning: " + problem + ".");
  }

  private RowSource source(InputText text, @Nullable Target existing, ColumnChoices choices)
      throws IOException {
    String start = text.sample().text().strip();
    if (start.isEmpty()) {
      throw new CommandException(text.name() + " is empty");
    }
    boolean isJson =
        List.of("json", "jsonl", "ndjson").contains(flags.extension())
            || (!List.of("csv", "tsv").contains(flags.extension())
                && (start.startsWith("{") || start.startsWith("[")));
    String format = flags.format().orElse(isJson ? "json" : "csv");
    if (format.equals("csv")) {
      Predicate<String> isField =
          column -> existing != null && existing.fieldOf(choices.name(column)) != null;
      return CsvSource.open(text, flags.csv(), isField, notes);
    }
    flags.requireAbsent(
        format,
        "columns",
        "decimal",
        "delimiter",
        "null",
        "quote",
        "skip",
        "skip-last",
        "trim",
        "unescape-formulas");
    return new JsonSource(
        text,
        switch (format) {
          case "mongo" -> JsonSource.Dialect.MONGO;
          case "ndjson" -> JsonSource.Dialect.PLAIN;
          default -> JsonSource.Dialect.UNKNOWN;
        });
  }

  private RejectFile rejects(String collection, RowSource source) throws IOException {
    Path folder = call.console().folder();
    Optional<Path> named = call.text("rejects").map(folder::resolve);
    if (named.isEmpty()) {
      return RejectFile.in(folder, collection, source, notes);
    }
    Path input = folder.resolve(flags.file());
    if (Files.exists(named.get()) && Files.exists(input) && Files.isSameFile(named.get(), input)) {
      throw new CommandException("--rejects would overwrite the file that is imported");
    }
    return RejectFile.at(named.get(), source, notes);
  }

  private void create(Target target) {
    call.console().err().println(target.sdl());
    if (!call.isOn("dry-run")) {
      try {
        node.send("POST", "/schema", Map.of(), JsonBody.utf8(target.sdl()));
      } catch (CommandException rejected) {
        throw new CommandException(
            "cannot create this type; --rename, --types and --key change it: "
                + rejected.getMessage(),
            rejected);
      }
    }
  }

  private RowUpload upload(Target target, String mode, RejectFile rejects) {
    String path = "/collections/" + OneShotClient.escape(target.name());
    return new RowUpload(
        new RepeatedRequest(
            node, path, Map.of(mode, "true"), call.console().err(), Duration.ofSeconds(1)),
        rejects);
  }

  /** Stores the rows, prints their counts, and returns the number of new documents. */
  private long store(
      RowSource source,
      FileSurvey.Result survey,
      DocumentMaker maker,
      RepeatCheck check,
      String skip,
      RejectFile rejects)
      throws IOException, InterruptedException {
    Target target = survey.target();
    String update = call.isOn("fill") ? "fill" : "upsert";
    boolean isFillingById = call.isOn("fill") && target.key().isEmpty();
    boolean updatesAll = flags.repeats().isUpsert() && !target.key().isEmpty();
    RowUpload upload = upload(target, updatesAll ? update : skip, rejects);
    RowUpload updates = upload(target, update, rejects);
    var skipped = new AtomicLong();
    try {
      source.read(row -> {
        boolean isStoring = !call.isOn("dry-run");
        switch (decide(row, maker, check, rejects)) {
          case RepeatCheck.Create _ when isFillingById -> upload.countMissing();
          case RepeatCheck.Skip _ -> {
            upload.countExisting();
            skipped.incrementAndGet();
          }
          case RepeatCheck.Create(var draft) when isStoring -> upload.add(row, draft.creation());
          case RepeatCheck.Overwrite(var draft) when isStoring ->
              upload.addChange(row, draft.creation());
          case RepeatCheck.Update(var draft, String docId) when isStoring ->
              updates.add(row, draft.update(docId));
          case null, default -> {}
        }
        if (notes.isProgressDue()) {
          notes.print(maker.count() + " of " + survey.rows() + " rows are read");
        }
      });
      updates.flush();
      upload.flush();
    } catch (DefraException | IOException failure) {
      throw new CommandException(
          "%s of %s rows are stored; repeat the command to store the others: %s"
              .formatted(
                  upload.stored() + updates.stored() + upload.existing(),
                  survey.rows(),
                  failure.getMessage()),
          failure);
    }
    JsonBody counts =
        JsonBody.object()
            .json("rows", Long.toString(maker.count()))
            .json("stored", Long.toString(upload.stored() + updates.stored()))
            .json("existing", Long.toString(upload.existing() + updates.existing()))
            .json("rejected", Long.toString(rejects.count()));
    check.reportLacking();
    long missing = upload.missing() + updates.missing();
    if (missing > 0) {
      faults.add(
          "rows that name no document by a key, _docID or --match were skipped (%s)"
              .formatted(missing));
    }
    if (call.isOn("upsert") && !call.isOn("fill") && check.hasRun() && !call.isOn("dry-run")) {
      notes.print("Updated documents: " + (updates.stored() + upload.changed()));
    }
    if (call.isOn("append") && upload.existing() > 0) {
      faults.add(
          "rows that are already stored were not added again (%s). %s"
              .formatted(
                  upload.existing(),
                  survey.generatesIds()
                      ? "To add the same content again, give the file another name"
                      : "Only rows that get a @generated ID can be stored twice"));
    }
    if (check.hasRun() && target.key().isEmpty() && upload.existing() > skipped.get()) {
      faults.add(
          ("new rows were not added (%s), because they have the first values of a document"
                  + " that may have changed since. A @key, or a new value in a @generated field, keeps them apart")
              .formatted(upload.existing() - skipped.get()));
    }
    node.print(counts.bytes());
    if (maker.count() != survey.rows()) {
      throw new CommandException("the file has changed during the import");
    }
    return upload.stored() - upload.changed();
  }

  private static RepeatCheck.@Nullable Action decide(
      Row row, DocumentMaker maker, RepeatCheck check, RejectFile rejects) throws IOException {
    try {
      return check.decide(maker.make(row), row.place());
    } catch (DefraException reason) {
      rejects.add(row, reason.getMessage());
      return null;
    }
  }
}
