package io.defradb.http.endpoint.backup;

import io.defradb.db.Database;
import io.defradb.http.Endpoint;
import java.util.List;

/**
 * Lists the HTTP endpoints below {@code /api/v0/backup}, which back up the node, export documents
 * and import them.
 */
public final class BackupEndpoints {
  private BackupEndpoints() {}

  public static List<Endpoint> all(
      BackupPaths places, Database database, CheckpointSource checkpoints) {
    return List.of(
        new CreateBackupEndpoint(checkpoints),
        new DownloadEndpoint(places.transfers()),
        new UploadEndpoint(places.transfers()),
        new ExportEndpoint(places),
        new ImportEndpoint(places, database));
  }
}
