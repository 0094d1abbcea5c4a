package io.defradb.http.endpoint.backup;

import io.defradb.db.Database;
import io.defradb.http.Endpoint;
import java.util.List;

/**
 * Lists the HTTP endpoints below {@code /api/v0/backup}, which export documents to a backup file
 * and import them from one.
 */
public final class BackupEndpoints {
  private BackupEndpoints() {}

  public static List<Endpoint> all(BackupPaths places, Database database) {
    return List.of(new ExportEndpoint(places), new ImportEndpoint(places, database));
  }
}
