package io.defradb.http.endpoint.backup;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The HTTP endpoint {@code POST /api/v0/backup/create}, which streams a consistent copy of the
 * node's store, without the files that the client already has.
 */
record CreateBackupEndpoint(CheckpointSource source) implements Endpoint {
  static final String BINARY = "application/octet-stream";
  static final String BINARY_SCHEMA = "{\"type\":\"string\",\"format\":\"binary\"}";

  private record BackupRequest(List<String> known, boolean keys) {}

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.BACKUP_EXPORT,
            Method.POST,
            "/backup/create",
            "backup_create",
            "backup",
            "Stream a complete backup of the node")
        .jsonBody(BackupRequest.class)
        .answers(BINARY, BINARY_SCHEMA);
  }

  @Override
  public boolean alwaysStreams() {
    return true;
  }

  @Override
  public Response handle(HttpCall call) {
    BackupRequest body = call.bodyJson(BackupRequest.class);
    Set<String> known = new HashSet<>(body.known());
    known.remove("");
    CheckpointSource.Copy copy = source.take(call.principal(), body.keys(), call.isConfidential());
    return Response.stream(BINARY, new CheckpointStream(copy, known));
  }
}
