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
import java.io.IOException;
import java.util.Base64;
import java.util.Objects;

/**
 * The HTTP endpoint {@code POST /api/v0/backup/upload}, which receives a part of a file that the
 * caller then imports. The part is in Base64, because the server accepts only text.
 */
record UploadEndpoint(Transfers transfers) implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.BACKUP_IMPORT,
            Method.POST,
            "/backup/upload",
            "backup_upload",
            "backup",
            "Send a part of a file to import")
        .query("id", "A name that the client has chosen for the upload")
        .queryInteger("offset", "The number of bytes that were sent before")
        .textBody();
  }

  @Override
  public Response handle(HttpCall call) {
    String offset = Objects.requireNonNullElse(call.query("offset"), "0");
    if (!offset.matches("\\d{1,18}")) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "offset must be a number of bytes");
    }
    try {
      transfers.append(
          call.principal(),
          Objects.requireNonNullElse(call.query("id"), ""),
          Long.parseLong(offset),
          decode(call.body()));
    } catch (IOException failure) {
      throw BackupFile.failed("failed to store the upload", "write", BackupFile.STREAM, failure);
    }
    return Response.empty();
  }

  private static byte[] decode(byte[] body) {
    try {
      return Base64.getDecoder().decode(body);
    } catch (IllegalArgumentException e) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "the body must be Base64", e);
    }
  }
}
