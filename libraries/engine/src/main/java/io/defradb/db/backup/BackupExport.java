package io.defradb.db.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.db.DocumentCursor;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.backup.BackupWarnings.Kind;
import io.defradb.db.backup.ExportOptions.Content;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonIndent;
import io.defradb.schema.CollectionVersion;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes an export of some collections. In JSON, values have the same form as in the HTTP API, and
 * the white space of the pretty form is the Go node's. Use an instance once.
 */
public final class BackupExport {
  private static final String DOC_ID = "_docID";
  private static final String DOC_ID_NEW = "_docIDNew";

  private final Transaction transaction;
  private final Principal principal;
  private final Content content;
  private final boolean isPretty;
  private final List<CollectionVersion> collections;
  private final BackupWarnings warnings;
  private final ExportOmissions omissions;
  private final ValuesDigest digest = new ValuesDigest();
  private String memberSeparator = "";

  /**
   * Prepares an export.
   *
   * @param names of the collections; empty = all except views, sorted by version ID
   * @throws DefraException COLLECTION_NOT_FOUND; INVALID_ARGUMENT for a view, and if the export
   *     would leave something out
   */
  public BackupExport(
      Transaction transaction, Principal principal, List<String> names, ExportOptions options) {
    this.transaction = transaction;
    this.principal = principal;
    this.content = options.content();
    this.isPretty = options.isPretty();
    this.collections = collections(transaction.catalog(), names);
    this.warnings = new BackupWarnings(options.isPartial());
    this.omissions = new ExportOmissions(transaction, principal, collections, warnings);
    omissions.noteMissing(content != Content.VALUES);
    if (names.isEmpty()) {
      omissions.noteInactive();
    }
  }

  public List<CollectionVersion> collections() {
    return collections;
  }

  private static List<CollectionVersion> collections(Catalog catalog, List<String> names) {
    if (names.isEmpty()) {
      return catalog.active().stream()
          .filter(collection -> !collection.isView())
          .sorted(Comparator.comparing(CollectionVersion::versionId))
          .toList();
    }
    List<CollectionVersion> named =
        names.stream().distinct().map(name -> collection(catalog, name)).toList();
    for (CollectionVersion collection : named) {
      if (collection.isView()) {
        throw new DefraException(
            ErrorCode.INVALID_ARGUMENT,
            "a view has no documents of its own: export the collections that it reads",
            "View",
            collection.name());
      }
    }
    return named;
  }

  static CollectionVersion collection(Catalog catalog, String name) {
    return catalog
        .activeByName(name)
        .orElseThrow(() ->
            new DefraException(
                ErrorCode.COLLECTION_NOT_FOUND,
                "failed to get collection: key not found",
                "Name",
                name));
  }

  /** Notes a part of the schema, such as a lens, that the types of the export lack. */
  public void noteOmittedDefinition(String what) {
    warnings.add(Kind.DEFINITIONS, what);
  }

  /**
   * Writes the export, and returns what a partial one leaves out. It does not close {@code out}.
   *
   * @param types {@code null} = none
   * @throws DefraException INVALID_ARGUMENT if the export would leave something out
   */
  public BackupWarnings write(@Nullable ExportedTypes types, OutputStream out) throws IOException {
    if (content == Content.COMMITS) {
      new HistoryExport(omissions, out).write(types, null);
      return warnings;
    }
    text(out, isPretty ? "{\n" : "{");
    if (content == Content.VALUES) {
      omissions.encrypted().forEach(name -> warnings.add(Kind.DECRYPTED, name));
      if (types != null) {
        beginMember(ExportedTypes.KEY, out);
        out.write(types.json().unsafeArray());
      }
    }
    try (var newIds = new NewDocIds(transaction.documents(principal), collections)) {
      newIds.findEqual();
      for (CollectionVersion collection : collections) {
        beginMember(collection.name(), out);
        text(out, isPretty ? "[\n" : "[");
        writeDocuments(collection, newIds, out);
        text(out, isPretty ? "\n  ]" : "]");
      }
    }
    if (content == Content.VALUES_AND_COMMITS) {
      writeHistory(types, out);
    }
    text(out, isPretty ? "\n}" : "}");
    return warnings;
  }

  private void beginMember(String name, OutputStream out) throws IOException {
    text(out, memberSeparator + (isPretty ? "  \"" + name + "\": " : '"' + name + "\":"));
    memberSeparator = isPretty ? ",\n" : ",";
  }

  private void writeDocuments(CollectionVersion collection, NewDocIds newIds, OutputStream out)
      throws IOException {
    var fields = new BackupFields(collection);
    boolean hasNewIds = false;
    String separator = "";
    try (DocumentCursor cursor = transaction.documents(principal).scan(collection, null, false)) {
      for (StoredDocument document = cursor.next(); document != null; document = cursor.next()) {
        text(out, separator);
        separator = isPretty ? ",\n" : ",";
        omissions.noteHidden(collection, document.docId());
        var values = fields.values(document);
        String newId = newIds.rewrite(document.docId(), fields, values).text();
        hasNewIds |= !newId.equals(document.docId().text());
        values.put(DOC_ID, new Value.Text(document.docId().text()));
        values.put(DOC_ID_NEW, new Value.Text(newId));
        writeDocument(collection, values, out);
      }
    }
    if (hasNewIds && content == Content.VALUES) {
      omissions.noteNewDocIds(collection);
    }
  }

  private void writeDocument(
      CollectionVersion collection, Map<String, Value> values, OutputStream out)
      throws IOException {
    var json = new JsonWriter().beginObject();
    values.forEach((name, value) -> json.name(name).value(value));
    json.endObject();
    if (isPretty) {
      text(out, "    ");
      JsonIndent.writeNested(Arrays.copyOf(json.unsafeArray(), json.length()), 2, out);
    } else {
      out.write(json.unsafeArray(), 0, json.length());
    }
    if (content == Content.VALUES_AND_COMMITS) {
      var parsed = (ObjectNode) BackupReader.MAPPER.readTree(json.unsafeArray(), 0, json.length());
      digest.add(BackupDocument.of(collection.name(), parsed, 0, 0));
    }
  }

  /** Writes the commits. Deleted documents are listed, so that a search for a DocID finds them. */
  private void writeHistory(@Nullable ExportedTypes types, OutputStream out) throws IOException {
    String indent = isPretty ? "\n    " : "";
    beginMember(JsonHistory.KEY, out);
    text(out, "{" + indent + "\"deleted\":[");
    String separator = "";
    for (CollectionVersion collection : collections) {
      try (DocumentCursor cursor = transaction.documents(principal).deleted(collection, null)) {
        for (StoredDocument document = cursor.next(); document != null; document = cursor.next()) {
          text(out, separator + '"' + document.docId().text() + '"');
          separator = "," + indent;
        }
      }
    }
    text(out, "]," + indent + '"' + JsonHistory.CAR + "\":[");
    List<String> secrets = collections.stream().flatMap(BackupFields::secrets).toList();
    try (var car = new JsonHistory.Writer(out, "," + indent)) {
      new HistoryExport(omissions, car)
          .write(types, new HistoryMark.Values(digest.result(), omissions.encrypted(), secrets));
    }
    text(out, isPretty ? "]\n  }" : "]}");
  }

  private static void text(OutputStream out, String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.UTF_8));
  }
}
