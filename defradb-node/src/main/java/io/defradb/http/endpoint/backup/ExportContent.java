package io.defradb.http.endpoint.backup;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.backup.BackupExport;
import io.defradb.db.backup.BackupFile;
import io.defradb.db.backup.BackupWarnings;
import io.defradb.db.backup.ExportedTypes;
import io.defradb.db.backup.HistoryExport;
import io.defradb.ddl.CarriedTypes;
import io.defradb.json.JsonMembers;
import io.defradb.schema.CollectionVersion;
import java.util.List;

/** Chooses what an export writes, from the body of its request. */
final class ExportContent {
  private ExportContent() {}

  /** Returns the content, which reads {@code transaction}. Throws COLLECTION_NOT_FOUND. */
  static BackupFile.Content of(Transaction transaction, Principal caller, JsonMembers body) {
    var export = new BackupExport(transaction, caller, body.flag("pretty"));
    List<CollectionVersion> collections = export.collections(body.texts("collections"));
    CarriedTypes carried = body.flag("types") ? CarriedTypes.of(transaction, collections) : null;
    ExportedTypes types = carried == null ? null : carried.types();
    return out -> {
      BackupWarnings warnings =
          body.flag("history")
              ? new HistoryExport(transaction, caller).write(collections, types, out)
              : export.write(collections, types, out);
      if (carried != null) {
        carried.omitted().forEach(warnings::noteOmittedDefinition);
      }
      return warnings;
    };
  }
}
