package io.defradb.http.endpoint.backup;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.Transaction;
import io.defradb.db.backup.BackupFile;
import io.defradb.db.backup.BackupImport;
import io.defradb.db.backup.BatchedImport;
import io.defradb.db.backup.HistoryRestore;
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
import java.io.InputStream;
import java.util.function.Function;

/**
 * The HTTP endpoint {@code POST /api/v0/backup/import}, which loads documents or their commit
 * history from a backup file on the node's machine. It creates all documents or none, or works in
 * batches if there are many.
 */
record ImportEndpoint(BackupPaths places) implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.BACKUP_IMPORT,
            Method.POST,
            "/backup/import",
            "backup_import",
            "backup",
            "Import documents from a file")
        .jsonBody(
            "{\"type\":\"object\",\"properties\":{\"filepath\":{\"type\":\"string\"},"
                + "\"history\":{\"type\":\"boolean\",\"description\":\"A CAR file with commits\"},"
                + "\"progress\":{\"type\":\"boolean\",\"description\":\"Events while a large file"
                + " is imported\"}}}");
  }

  @Override
  public Response handle(HttpCall call) {
    JsonMembers body = call.bodyJson(BackupRequestBody.SHAPE);
    var file = new BackupFile(places.source(BackupRequestBody.path(body)));
    if (body.flag("history")) {
      requireNoTransaction(call);
      restore(call, file);
      return Response.empty();
    }
    try {
      if (call.hasTransaction() || file.isSmall()) {
        return call.transact(false, transaction -> importAll(call, transaction, file));
      }
      return importInBatches(call, file, body.flag("progress"));
    } catch (IOException failure) {
      throw file.unreadable(failure);
    }
  }

  private static Response importAll(HttpCall call, Transaction transaction, BackupFile file) {
    try {
      BackupImport.read(transaction, call.principal(), file, new GoJsonWording());
      return Response.empty();
    } catch (IOException failure) {
      throw file.unreadable(failure);
    }
  }

  private static Response importInBatches(HttpCall call, BackupFile file, boolean isProgressShown)
      throws IOException {
    var batches =
        new BatchedImport(file, transactions(call), call.principal(), new GoJsonWording());
    if (isProgressShown) {
      return Response.events(new ImportProgressStream(batches, file), false);
    }
    try (batches) {
      while (batches.step()) {
        // Each step stores a batch.
      }
      return Response.json(ImportProgressStream.json(batches.progress()).endObject());
    }
  }

  /**
   * Rejects explicit transactions: a restore commits its own, and continues from what they
   * committed.
   */
  private static void requireNoTransaction(HttpCall call) {
    if (call.hasTransaction()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "a restore uses its own transactions: omit x-defradb-tx");
    }
  }

  /** Checks the whole file before the first commit is applied. */
  private static void restore(HttpCall call, BackupFile file) {
    try (InputStream in = file.open()) {
      HistoryRestore.check(in);
    } catch (IOException failure) {
      throw file.unreadable(failure);
    }
    try (InputStream in = file.open()) {
      new HistoryRestore(transactions(call), call.principal()).read(in);
    } catch (IOException failure) {
      throw file.unreadable(failure);
    }
  }

  private static HistoryRestore.Transactions transactions(HttpCall call) {
    return new HistoryRestore.Transactions() {
      @Override
      public <T> T transact(Function<Transaction, T> work) {
        return call.transact(false, work);
      }
    };
  }
}
