package io.defradb.http.endpoint.backup;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.backup.BackupExport;
import io.defradb.db.backup.BackupFile;
import io.defradb.db.backup.ExportOptions;
import io.defradb.db.backup.ExportOptions.Content;
import io.defradb.db.backup.ExportedTypes;
import io.defradb.ddl.CarriedTypes;
import io.defradb.json.JsonMembers;
import org.jspecify.annotations.Nullable;

/** Chooses what an export writes, from the body of its request. */
final class ExportContent {
  private ExportContent() {}

  /** Returns the content, which reads {@code transaction}. Throws like {@link BackupExport}. */
  static BackupFile.Content of(Transaction transaction, Principal caller, JsonMembers body) {
    Content content =
        body.flag("history")
            ? Content.COMMITS
            : body.flag("valuesOnly") ? Content.VALUES : Content.VALUES_AND_COMMITS;
    var options = new ExportOptions(content, body.flag("pretty"), body.flag("partial"));
    var export = new BackupExport(transaction, caller, body.texts("collections"), options);
    ExportedTypes types = types(transaction, export, body, content != Content.VALUES);
    return out -> export.write(types, out);
  }

  /**
   * Returns the types that the file carries, or {@code null}. Incomplete types are carried only on
   * request, because a type without its lens would show other values.
   */
  private static @Nullable ExportedTypes types(
      Transaction transaction, BackupExport export, JsonMembers body, boolean isDefault) {
    if (export.collections().isEmpty() || !(body.isSet("types") ? body.flag("types") : isDefault)) {
      return null;
    }
    CarriedTypes carried = CarriedTypes.of(transaction, export.collections());
    if (!body.flag("types") && !carried.omitted().isEmpty()) {
      return null;
    }
    carried.omitted().forEach(export::noteOmittedDefinition);
    return carried.types();
  }
}
