package io.defradb.http.endpoint.backup;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.backup.BackupExport;
import io.defradb.db.backup.BackupFile;
import io.defradb.db.backup.HistoryExport;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import io.defradb.schema.CollectionVersion;
import java.util.List;

/**
 * The HTTP endpoint {@code POST /api/v0/backup/export}, which writes documents or their commit
 * history to a backup file on the node's machine. An existing file is replaced when the new one is
 * complete.
 */
record ExportEndpoint(BackupPaths places) implements Endpoint {
  private static final String REQUEST =
      "{\"type\":\"object\",\"properties\":{\"filepath\":{\"type\":\"string\"},"
          + "\"format\":{\"type\":\"string\"},\"pretty\":{\"type\":\"boolean\"},"
          + "\"collections\":{\"type\":\"array\",\"items\":{\"type\":\"string\"}},"
          + WarningResponses.PROPERTY
          + ",\"history\":{\"type\":\"boolean\",\"description\":\"All commits as a CAR file\"}}}";

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.BACKUP_EXPORT,
            Method.POST,
            "/backup/export",
            "backup_export",
            "backup",
            "Export documents to a file")
        .jsonBody(REQUEST);
  }

  @Override
  public Response handle(HttpCall call) {
    JsonMembers body = call.bodyJson(BackupRequestBody.SHAPE);
    if (body.text("filepath").isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "invalid file path");
    }
    var file = new BackupFile(places.target(BackupRequestBody.path(body)));
    List<String> names = body.texts("collections");
    boolean isPretty = body.flag("pretty");
    return call.transact(
        true,
        transaction -> {
          var export = new BackupExport(transaction, call.principal(), isPretty);
          List<CollectionVersion> collections = export.collections(names);
          var history = new HistoryExport(transaction, call.principal());
          BackupFile.Content content =
              body.flag("history")
                  ? out -> history.write(collections, out)
                  : out -> export.write(collections, out);
          return WarningResponses.of(body, file.write(content, places.unfinished()));
        });
  }
}
