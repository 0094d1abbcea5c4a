package io.defradb.http.endpoint.backup;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.backup.BackupFile;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import java.util.List;

/**
 * The HTTP endpoint {@code POST /api/v0/backup/export}, which writes documents or their commit
 * history to a backup file on the node's machine. An existing file is replaced when the new one is
 * complete.
 */
record ExportEndpoint(BackupPaths places) implements Endpoint {

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.BACKUP_EXPORT,
            Method.POST,
            "/backup/export",
            "backup_export",
            "backup",
            "Export documents to a file")
        .jsonBody(BackupRequestBody.SHAPE);
  }

  @Override
  public Response handle(HttpCall call) {
    JsonMembers body = BackupRequestBody.read(call);
    if (body.text("filepath").isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "invalid file path");
    }
    var file = new BackupFile(places.target(BackupRequestBody.path(body)));
    return call.transact(
        true,
        transaction -> {
          BackupFile.Content content = ExportContent.of(transaction, call.principal(), body);
          List<String> warnings = file.write(content, places.unfinished());
          places.written().add(file.path());
          return WarningResponses.of(body, warnings);
        });
  }
}
