package io.defradb.db.backup;

import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.db.DocumentCursor;
import io.defradb.db.DocumentReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonIndent;
import io.defradb.schema.CollectionVersion;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes a JSON backup of the documents that the caller may read, without deleted documents and
 * commit history. Values have the same form as in the HTTP API. The white space of the pretty form
 * is the Go node's.
 */
public final class BackupExport {
  private static final String DOC_ID = "_docID";
  private static final String DOC_ID_NEW = "_docIDNew";

  private final Transaction transaction;
  private final Principal principal;
  private final boolean isPretty;

  public BackupExport(Transaction transaction, Principal principal, boolean isPretty) {
    this.transaction = transaction;
    this.principal = principal;
    this.isPretty = isPretty;
  }

  /**
   * Returns the collections to export. Call it before the first byte is written.
   *
   * @param names empty: every active collection except views, sorted by version ID
   * @throws DefraException COLLECTION_NOT_FOUND
   */
  public List<CollectionVersion> collections(List<String> names) {
    Catalog catalog = transaction.catalog();
    if (names.isEmpty()) {
      return catalog.active().stream()
          .filter(collection -> !collection.isView())
          .sorted(Comparator.comparing(CollectionVersion::versionId))
          .toList();
    }
    var collections = new ArrayList<CollectionVersion>();
    names.forEach(name -> collections.add(collection(catalog, name)));
    return collections;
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

  /** Writes the complete export, and returns what it leaves out; does not close {@code out}. */
  public BackupWarnings write(List<CollectionVersion> collections, OutputStream out)
      throws IOException {
    return write(collections, null, out);
  }

  /**
   * Writes an export that begins with the description of its types.
   *
   * @param types {@code null} = none
   */
  public BackupWarnings write(
      List<CollectionVersion> collections, @Nullable ExportedTypes types, OutputStream out)
      throws IOException {
    DocumentReader documents = transaction.documents(principal);
    var omissions = new ExportOmissions(transaction, principal, collections, any -> false);
    omissions.noteEncrypted();
    try (var newIds = new NewDocIds(documents, collections)) {
      newIds.findEqual();
      write(collections, types, documents, newIds, omissions, out);
    }
    return omissions.warnings();
  }

  private void write(
      List<CollectionVersion> collections,
      @Nullable ExportedTypes types,
      DocumentReader documents,
      NewDocIds newIds,
      ExportOmissions omissions,
      OutputStream out)
      throws IOException {
    text(out, isPretty ? "{\n" : "{");
    String separator = "";
    if (types != null) {
      text(out, (isPretty ? "  \"" : "\"") + ExportedTypes.KEY + "\":");
      out.write(types.json().unsafeArray());
      separator = isPretty ? ",\n" : ",";
    }
    for (CollectionVersion collection : collections) {
      text(out, separator);
      separator = isPretty ? ",\n" : ",";
      String name = '"' + collection.name() + '"';
      text(out, isPretty ? "  " + name + ": [\n" : name + ":[");
      writeDocuments(collection, documents, newIds, omissions, out);
      text(out, isPretty ? "\n  ]" : "]");
    }
    text(out, isPretty ? "\n}" : "}");
  }

  private void writeDocuments(
      CollectionVersion collection,
      DocumentReader documents,
      NewDocIds newIds,
      ExportOmissions omissions,
      OutputStream out)
      throws IOException {
    var fields = new BackupFields(collection);
    List<String> outwardKeys = omissions.outwardKeys(fields);
    boolean hasNewIds = false;
    String separator = "";
    try (DocumentCursor cursor = documents.scan(collection, null, false)) {
      for (StoredDocument document = cursor.next(); document != null; document = cursor.next()) {
        text(out, separator);
        separator = isPretty ? ",\n" : ",";
        var values = fields.values(document);
        String newId = newIds.rewrite(document.docId(), fields, values).text();
        hasNewIds |= !newId.equals(document.docId().text());
        omissions.noteLinks(fields, outwardKeys, values);
        omissions.warnings().noteCounters(collection, values);
        values.put(DOC_ID, new Value.Text(document.docId().text()));
        values.put(DOC_ID_NEW, new Value.Text(newId));
        writeDocument(values, out);
      }
    }
    if (hasNewIds) {
      omissions.noteNewDocIds(collection);
    }
  }

  private void writeDocument(Map<String, Value> values, OutputStream out) throws IOException {
    var json = new JsonWriter().beginObject();
    values.forEach((name, value) -> json.name(name).value(value));
    json.endObject();
    if (isPretty) {
      text(out, "    ");
      JsonIndent.writeNested(Arrays.copyOf(json.unsafeArray(), json.length()), 2, out);
    } else {
      out.write(json.unsafeArray(), 0, json.length());
    }
  }

  private static void text(OutputStream out, String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.UTF_8));
  }
}
