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
import org.jspecify.annotations.Nullable;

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
    JsonMembers body = BackupRequestBody.read(call);
    if (!body.texts("collections").isEmpty() || body.isSet("types")) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "an import takes the whole file: omit collections and types");
    }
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
    boolean isPartial = body.flag("partial");
    HistoryImport history = HistoryImport.open(file);
    if (history == null && body.flag("history")) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "not a complete history file: import a file of values without --history",
          "Filepath",
          file.path());
    }
    if (history != null && !body.flag("valuesOnly")) {
      history.requireUnedited(file);
      addTypes(call, history.types());
      BackupWarnings warnings =
          call.hasTransaction()
              ? importAll(call, file, it -> history.read(it, call.principal(), isPartial))
              : history.read(database, call.principal(), isPartial);
      return WarningResponses.of(body, warnings.report(file.path()));
    }
    addTypes(call, history == null ? ExportedTypes.read(file, false) : history.types());
    if (history != null) {
      call.transact(
          true,
          transaction -> {
            history.requireValuesProtected(transaction.catalog());
            return true;
          });
    }
    if (!call.hasTransaction() && !file.isSmall()) {
      return importLarge(call, file, body);
    }
    BackupWarnings warnings =
        importAll(
            call,
            file,
            it -> BackupImport.read(it, call.principal(), file, new GoJsonWording(), isPartial));
    return WarningResponses.of(body, warnings.report(file.path()));
  }

  private void addTypes(HttpCall call, @Nullable JsonNode types) {
    if (types != null && !call.hasTransaction()) {
      call.transact(
          false,
          transaction -> {
            CarriedTypes.addMissing(database, transaction, call.principal(), types);
            return true;
          });
    }
  }

  /** An import that needs one transaction. */
  @FunctionalInterface
  private interface Import {
    BackupWarnings run(Transaction transaction) throws IOException;
  }

  private static BackupWarnings importAll(HttpCall call, BackupFile file, Import work) {
    return call.transact(false, transaction -> importAll(call, transaction, file, work));
  }

  private static BackupWarnings importAll(
      HttpCall call, Transaction transaction, BackupFile file, Import work) {
    boolean isComplete = false;
    try {
      BackupWarnings warnings = work.run(transaction);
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

  private Response importLarge(HttpCall call, BackupFile file, JsonMembers body)
      throws IOException {
    var batches =
        new LargeImport(
            file, database, call.principal(), new GoJsonWording(), body.flag("partial"));
    if (body.flag("progress")) {
      return Response.events(new ImportProgressStream(batches, file), false);
    }
    try (batches) {
      while (batches.step()) {
        // Each step imports a batch.
      }
      return Response.json(ImportProgressStream.result(batches, file).endObject());
    }
  }
}
