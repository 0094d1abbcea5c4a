package io.defradb.http.endpoint.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.backup.BackupFile;
import io.defradb.db.backup.BackupImport;
import io.defradb.db.backup.BackupWarnings;
import io.defradb.db.backup.ExportedTypes;
import io.defradb.db.backup.HistoryImport;
import io.defradb.db.backup.LargeImport;
import io.defradb.ddl.CarriedTypes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import io.defradb.v019.json.GoJsonWording;
import java.io.IOException;

/**
 * The HTTP endpoint {@code POST /api/v0/backup/import}, which loads documents or their commit
 * history from a backup file on the node's machine, or from an upload. It adds the missing types of
 * the file, and then creates all documents or none.
 */
record ImportEndpoint(BackupPaths places, Database database) implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.BACKUP_IMPORT,
            Method.POST,
            "/backup/import",
            "backup_import",
            "backup",
            "Import documents from a file")
        .jsonBody(BackupRequestBody.SHAPE);
  }

  @Override
  public Response handle(HttpCall call) {
    JsonMembers body = call.bodyJson(BackupRequestBody.SHAPE);
    String upload = body.text("upload");
    BackupFile file =
        upload.isEmpty()
            ? new BackupFile(places.source(BackupRequestBody.path(body)))
            : new BackupFile(BackupFile.STREAM, places.transfers().take(call.principal(), upload));
    Response response = null;
    try {
      response = read(call, body, file);
      return response;
    } catch (IOException failure) {
      throw file.unreadable(failure);
    } finally {
      if (!(response instanceof Response.Streamed)) {
        file.release();
      }
    }
  }

  private Response read(HttpCall call, JsonMembers body, BackupFile file) throws IOException {
    boolean isHistory = body.flag("history") || (file.upload() != null && file.isHistory());
    if (isHistory) {
      requireNoTransaction(call);
    }
    file.requireKind(isHistory);
    JsonNode types = call.hasTransaction() ? null : ExportedTypes.read(file, isHistory);
    if (types != null) {
      call.transact(
          false,
          transaction -> {
            CarriedTypes.addMissing(database, transaction, call.principal(), types);
            return true;
          });
    }
    if (!isHistory && !call.hasTransaction() && !file.isSmall()) {
      return importLarge(call, file, body.flag("progress"));
    }
    BackupWarnings warnings =
        isHistory
            ? HistoryImport.read(file, database, call.principal())
            : call.transact(false, transaction -> importAll(call, transaction, file));
    return WarningResponses.of(body, warnings.report(file.path()));
  }

  private static BackupWarnings importAll(HttpCall call, Transaction transaction, BackupFile file) {
    boolean isComplete = false;
    try {
      BackupWarnings warnings =
          BackupImport.read(transaction, call.principal(), file, new GoJsonWording());
      isComplete = true;
      return warnings;
    } catch (IOException failure) {
      throw file.unreadable(failure);
    } finally {
      if (!isComplete && call.hasTransaction() && !transaction.isReadOnly()) {
        call.requiredSession().invalidate();
      }
    }
  }

  private Response importLarge(HttpCall call, BackupFile file, boolean isProgressShown)
      throws IOException {
    var batches = new LargeImport(file, database, call.principal(), new GoJsonWording());
    if (isProgressShown) {
      return Response.events(new ImportProgressStream(batches, file), false);
    }
    try (batches) {
      while (batches.step()) {
        // Each step imports a batch.
      }
      return Response.json(ImportProgressStream.result(batches, file).endObject());
    }
  }

  /** Rejects explicit transactions, because a very large restore needs several of its own. */
  private static void requireNoTransaction(HttpCall call) {
    if (call.hasTransaction()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "a restore uses its own transactions: omit x-defradb-tx");
    }
  }
}
