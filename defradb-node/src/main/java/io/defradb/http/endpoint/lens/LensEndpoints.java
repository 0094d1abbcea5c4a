package io.defradb.http.endpoint.lens;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.ddl.CollectionEditor;
import io.defradb.http.Endpoint;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.lens.Lenses;
import java.util.List;

/**
 * Lists the HTTP endpoints below {@code /api/v0/lens}, which set, reload and try out lenses:
 * WebAssembly modules that migrate documents between schema versions.
 */
public final class LensEndpoints {
  static final String OBJECT = "{\"type\":\"object\"}";

  private LensEndpoints() {}

  public static List<Endpoint> all(CollectionEditor editor, Lenses lenses) {
    return List.of(
        new SetMigrationEndpoint(editor, lenses),
        new RegisterLensEndpoint(lenses),
        new ReloadLensesEndpoint(lenses),
        new MigrateEndpoint(lenses, false),
        new MigrateEndpoint(lenses, true));
  }

  static Operation operation(String path, String id, String summary) {
    return Operation.guarded(Permission.LENS_CHANGE, Method.POST, path, id, "lens", summary);
  }
}
