package io.defradb.cli.client;

import io.defradb.cli.cell.ExtendedJsonWriter;
import io.defradb.cli.cell.Field;
import io.defradb.cli.cell.JsonInput;
import io.defradb.cli.cell.MongoTypes;
import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Flag;
import io.defradb.cli.load.ExportedKeys;
import io.defradb.cli.load.Target;
import io.defradb.cli.rows.CsvSink;
import io.defradb.cli.rows.JsonSink;
import io.defradb.cli.rows.Notes;
import io.defradb.cli.rows.OutputFile;
import io.defradb.cli.rows.RowSink;
import io.defradb.document.FieldKind;
import io.defradb.error.FileReason;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The CLI command {@code defradb client export}, which writes the documents of a collection to a
 * CSV or JSON file. The node streams them from one snapshot.
 */
final class ExportCommand {
  private static final List<String> JSON_EXTENSIONS = List.of("json", "jsonl", "ndjson");
  private static final List<String> BINARY_EXTENSIONS = List.of("ods", "parquet", "xls", "xlsx");

  private final Call call;
  private final FileFlags flags;
  private final Notes notes;

  private ExportCommand(Call call) {
    this.call = call;
    this.flags = new FileFlags(call);
    this.notes = new Notes(call.console().err());
  }

  static Command command() {
    return Command.named(
            "export",
            "Write the documents of a collection as CSV, NDJSON or for mongoimport",
            call -> new ExportCommand(call).run())
        .taking(Arguments.between(0, 1, "[file | -]"))
        .with(
            FileFlags.COLLECTION,
            Flag.on("array", "Write one JSON array instead of lines"),
            Flag.on("bom", "Begin CSV with a byte-order mark, which Excel needs for UTF-8"),
            Flag.on("canonical", "Write canonical instead of relaxed JSON, with --format mongo"),
            Flag.text("decimal", "Decimal mark of CSV: a point or a comma"),
            Flag.text("delimiter", "Character between the cells of CSV, or tab"),
            Flag.list("fields", "Fields in their order, also _docID; default: all but _docID"),
            Flag.text("filter", "A filter in JSON"),
            Flag.text("format", "csv, ndjson or mongo; default: by the file's name, or ndjson"),
            Flag.on("gzip", "Compress the output; default for a name that ends with .gz"),
            Flag.on("partial", "Accept that documents or values are hidden from you, or evicted"),
            Flag.text(
                "relations",
                "docid, or key for the other type's @key; default: docid, but an _id for mongo"),
            Flag.on("verbatim", "Write CSV without apostrophes before formulas"))
        .requiring("collection");
  }

  private void run() throws IOException {
    String name = flags.collection();
    boolean isGzip = call.isOn("gzip") || flags.file().toLowerCase(Locale.ROOT).endsWith(".gz");
    if (isGzip && flags.file().equals("-") && call.console().isOutputTerminal()) {
      throw new CommandException("compressed data is not written to a terminal: redirect it");
    }
    String format = format();
    NodeCall node = NodeCall.of(call);
    Target target = CollectionList.find(node, name);
    if (target == null) {
      throw new CommandException("no such collection: " + name);
    }
    List<Field> fields = fields(target);
    Map<String, String> parameters = new HashMap<>(Map.of("collections", name));
    if (!call.isOn("partial")) {
      parameters.put("omissions", "true");
    }
    if (call.text("filter").isPresent()) {
      String filter = JsonBody.checkedObject(call.text("filter").get());
      parameters.put("filter", JsonBody.object().json(name, filter).toString());
    }
    var extended = format.equals("mongo") ? new ExtendedJsonWriter(call.isOn("canonical")) : null;
    if (extended != null && !target.fields().contains(MongoTypes.FIELD)) {
      notes.print(
          ("Warning: %s has no field %s, so absent fields are written as null, and nested values"
                  + " without their types, such as 1 for 1.0.")
              .formatted(name, MongoTypes.FIELD.name()));
    }
    if (extended == null
        && target.fields().contains(MongoTypes.FIELD)
        && !fields.contains(MongoTypes.FIELD)) {
      notes.print(
          "Warning: the file has no types of MongoDB, so a copy in another collection loses them; --format mongo keeps them.");
    }

    try (var keys = new ExportedKeys(relatedByKey(node, target, fields, extended != null))) {
      keys.load(
          CollectionSnapshot.reader(node, "list of the keys of", notes),
          extended == null ? JsonSink::plain : extended::document);
      try (var snapshot = new CollectionSnapshot(node, parameters, "export")) {
        OutputFile.write(
            call.console(),
            flags.file(),
            isGzip,
            out -> copy(snapshot, keys, fields, sink(out, fields, format, extended)));
        keys.report(notes);
        notes.print(snapshot.count() + " documents are exported");
      } catch (IOException e) {
        throw new CommandException("write " + flags.file() + ": " + FileReason.of(e), e);
      }
    }
  }

  private String format() {
    String extension = flags.extension();
    if (flags.format().isPresent() || extension.matches("[ct]sv")) {
      return flags.format().orElse("csv");
    }
    if (BINARY_EXTENSIONS.contains(extension)) {
      throw new CommandException(
          "an export cannot write .%s files: name a .csv file, with --bom for Excel"
              .formatted(extension));
    }
    if (!flags.file().equals("-") && !JSON_EXTENSIONS.contains(extension)) {
      notes.print("The file is written as NDJSON; --format changes that.");
    }
    return "ndjson";
  }

  /** Returns the collections whose keys are written instead of DocIDs, by field. */
  private Map<String, Target> relatedByKey(
      NodeCall node, Target target, List<Field> fields, boolean isMongo) {
    String choice = flags.relations().orElse("");
    Map<String, Target> byKey = new HashMap<>();
    Map<String, Target> related =
        choice.equals("docid") ? Map.of() : CollectionList.related(node, target);
    for (Field field : fields) {
      Target other = related.get(field.name());
      if (other == null) {
        continue;
      }
      if (other.key().isEmpty()) {
        if (choice.equals("key")) {
          notes.print(
              "Warning: %s is written as DocIDs, because %s has no @key."
                  .formatted(field.name(), other.name()));
        }
      } else if (choice.equals("key") || (isMongo && other.key().equals(List.of(MongoTypes.ID)))) {
        byKey.put(field.name(), other);
      } else {
        notes.print(
            "Warning: %s is written as DocIDs; --relations key writes the %s of %s, by which two files join."
                .formatted(field.name(), String.join(" and ", other.key()), other.name()));
      }
    }
    return byKey;
  }

  private List<Field> fields(Target target) {
    List<Field> fields = new ArrayList<>();
    for (String name : call.list("fields").stream().distinct().toList()) {
      Field field =
          name.equals(Target.DOC_ID) ? new Field(name, FieldKind.ID, null) : target.fieldOf(name);
      if (field == null) {
        throw new CommandException(
            "%s has no field %s. Its fields are: %s"
                .formatted(target.name(), Notes.excerpt(name), target.fieldNames()));
      }
      fields.add(field);
    }
    return fields.isEmpty()
        ? target.fields().stream()
            .filter(it -> !it.equals(MongoTypes.FIELD))
            .filter(it ->
                !(target.isGeneration(it.name())
                    && call.text("format").equals(Optional.of("mongo"))))
            .toList()
        : fields;
  }

  private RowSink sink(
      Writer out, List<Field> fields, String format, @Nullable ExtendedJsonWriter extended)
      throws IOException {
    if (!format.equals("mongo")) {
      flags.requireAbsent(format, "canonical");
    }
    if (!format.equals("csv")) {
      flags.requireAbsent(format, "bom", "decimal", "delimiter", "verbatim");
      return new JsonSink(out, fields, extended, call.isOn("array"), notes);
    }
    flags.requireAbsent(format, "array");
    char mark = Objects.requireNonNullElse(flags.decimalMark(), '.');
    char usual = flags.extension().equals("tsv") ? '\t' : mark == ',' ? ';' : ',';
    out.write(call.isOn("bom") ? CsvSink.BYTE_ORDER_MARK : "");
    return new CsvSink(
        out,
        fields,
        Objects.requireNonNullElse(flags.delimiter(), usual),
        mark,
        call.isOn("verbatim"),
        notes);
  }

  /** Writes the documents. Throws if the node reports that the snapshot lacks a part of them. */
  private void copy(
      CollectionSnapshot snapshot, ExportedKeys keys, List<Field> fields, RowSink sink)
      throws IOException {
    Object end =
        snapshot.read(
            stored -> {
              Map<Object, @Nullable Object> document = keys.apply(stored);
              document.put(Target.DOC_ID, stored.docId());
              sink.write(document);
            },
            notes);
    if (Boolean.TRUE.equals(JsonInput.get(end, "lacksDocuments"))) {
      throw new CommandException(
          "the export is incomplete, because documents are hidden from you or evicted: give an --identity"
              + " that may read all, or --partial to export the others");
    }
    for (Field field : fields) {
      if (JsonInput.items(JsonInput.get(end, "hiddenFields")).contains(field.name())) {
        throw new CommandException(
            "values of %s are hidden from you: leave it out with --fields, or give --partial to export them as null"
                .formatted(field.name()));
      }
    }
    sink.finish();
  }
}
