package io.defradb.cli.client;

import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Flag;
import io.defradb.cli.load.ColumnChoices;
import io.defradb.cli.load.DocumentMaker;
import io.defradb.cli.load.FieldNames;
import io.defradb.cli.load.FileSurvey;
import io.defradb.cli.load.Spelling;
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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The CLI command {@code defradb client import}, which stores the rows of a CSV or JSON file as
 * documents. It reads the file twice, and stores nothing during the first pass.
 */
final class ImportCommand {
  private final Call call;
  private final FileFlags flags;
  private final NodeCall node;
  private final Notes notes;

  private ImportCommand(Call call) {
    this.call = call;
    this.flags = new FileFlags(call);
    this.node = NodeCall.of(call);
    this.notes = new Notes(call.console().err());
  }

  static Command command() {
    return Command.named(
            "import",
            "Store the rows of a CSV, NDJSON or mongoexport file as documents",
            call -> new ImportCommand(call).run())
        .taking(Arguments.exactly(1, "<file | ->"))
        .with(
            FileFlags.COLLECTION,
            Flag.list("columns", "Names of the columns, for a CSV file without a header"),
            Flag.on("create", "Create the collection if it is missing, with inferred types"),
            Flag.text("dates", "Meaning of numeric dates: dmy, mdy, ymd, excel, unix or unix-ms"),
            Flag.text("decimal", "Decimal mark of CSV: a point or a comma"),
            Flag.text("delimiter", "Character between the cells of CSV, or tab"),
            Flag.on("dry-run", "Check the file, and change nothing on the node"),
            Flag.text("encoding", "Encoding of a file that is not Unicode, such as windows-1252"),
            Flag.number("first-year", "Earliest year that a year of two digits can mean"),
            Flag.text("format", "csv, ndjson or mongo; default: by the content"),
            Flag.list("ignore", "Columns that are not imported"),
            Flag.list("key", "Fields that identify a row, with --create"),
            Flag.list("null", "Strings in CSV that mean no value, such as NA"),
            Flag.text("quote", "Quote character of CSV, or none"),
            Flag.text(
                "rejects", "File for rejected rows; default: COLLECTION.rejects.csv or .ndjson"),
            Flag.list("rename", "Fields of columns, as COLUMN=FIELD"),
            Flag.number("skip", "Number of lines before the header of CSV"),
            Flag.number("skip-last", "Number of rows at the end of CSV that are not data"),
            Flag.text("time-zone", "Zone of dates that have none").withDefault("\"UTC\""),
            Flag.list("types", "Types instead of the inferred ones, as FIELD:TYPE"),
            Flag.on("upsert", "Update the documents whose key exists"),
            Flag.on("verbatim", "Keep blanks around cells, and apostrophes before formulas"))
        .requiring("collection");
  }

  private void run() throws IOException, InterruptedException {
    String name = flags.collection();
    ColumnChoices choices = flags.columns();
    Spelling spelling = flags.spelling();
    Target existing = CollectionList.find(node, name);
    if (existing == null && !call.isOn("create")) {
      throw new CommandException(
          "no such collection: " + name + "; --create infers it from the file");
    }
    if (!FieldNames.isValid(name)) {
      throw new CommandException("the name of a collection has only Latin letters, digits and _");
    }
    if (existing != null && (call.isGiven("types") || call.isGiven("key"))) {
      notes.print(name + " exists, so --types and --key have no effect.");
    }
    try (InputFile file = InputFile.open(call.console(), flags.file())) {
      RowSource source = source(InputText.of(file, flags.encoding()), existing, choices);
      FileSurvey.Result survey =
          new FileSurvey(name, existing, choices, spelling, notes).run(source);
      if (call.isOn("upsert") && survey.target().key().isEmpty()) {
        throw new CommandException("--upsert needs a collection with a @key");
      }
      try (RejectFile rejects = rejects(name, source);
          var maker = new DocumentMaker(survey, file)) {
        if (existing == null) {
          create(survey.target());
        }
        store(source, survey, maker, rejects);
      }
    }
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
        "verbatim");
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

  private void store(
      RowSource source, FileSurvey.Result survey, DocumentMaker maker, RejectFile rejects)
      throws IOException, InterruptedException {
    var request =
        new RepeatedRequest(
            node,
            "/collections/" + OneShotClient.escape(survey.target().name()),
            Map.of(call.isOn("upsert") ? "upsert" : "skipEqual", "true"),
            call.console().err(),
            Duration.ofSeconds(1));
    var upload = new RowUpload(request, rejects);
    try {
      source.read(
          row -> {
            byte[] document = document(row, maker, rejects);
            if (document != null && !call.isOn("dry-run")) {
              upload.add(row, document);
            }
            if (notes.isProgressDue()) {
              notes.print(maker.count() + " of " + survey.rows() + " rows are read");
            }
          });
      upload.flush();
    } catch (DefraException | IOException failure) {
      throw new CommandException(
          "%s of %s rows are stored; repeat the command to store the others: %s"
              .formatted(upload.stored() + upload.existing(), survey.rows(), failure.getMessage()),
          failure);
    }
    JsonBody counts =
        JsonBody.object()
            .json("rows", Long.toString(maker.count()))
            .json("stored", Long.toString(upload.stored()))
            .json("existing", Long.toString(upload.existing()))
            .json("rejected", Long.toString(rejects.count()));
    node.print(counts.bytes());
    if (maker.count() != survey.rows()) {
      throw new CommandException("the file has changed during the import");
    }
    if (rejects.count() > 0) {
      throw new CommandException(
          "%s of %s rows were rejected: correct them in %s, and import that file"
              .formatted(rejects.count(), survey.rows(), rejects.path()));
    }
  }

  private static byte @Nullable [] document(Row row, DocumentMaker maker, RejectFile rejects)
      throws IOException {
    try {
      return maker.make(row);
    } catch (DefraException reason) {
      rejects.add(row, reason.getMessage());
      return null;
    }
  }
}
