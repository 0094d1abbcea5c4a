package io.defradb.http.endpoint.lens;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.db.Transaction;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType.ListOf;
import io.defradb.json.JsonType.Simple;
import io.defradb.lens.ItemSource;
import io.defradb.lens.LensConfig;
import io.defradb.lens.Lenses;
import io.defradb.query.operator.QueryLimits;
import io.defradb.schema.CollectionVersion;
import io.defradb.v019.json.JsonBody;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoints {@code POST /api/v0/lens/registry/{version}/up} and {@code down}, which run
 * the posted documents through a version's schema migration (lens) and return the results without
 * storing them.
 */
record MigrateEndpoint(Lenses lenses, boolean isDown) implements Endpoint {
  private static final JsonShape SHAPE =
      JsonShape.of("http.migrateRequest")
          .text("CollectionID")
          .with("Data", new ListOf(Simple.OBJECT))
          .selecting("CollectionID");

  @Override
  public Operation operation() {
    String way = isDown ? "down" : "up";
    return LensEndpoints.operation(
            "/lens/registry/{version}/" + way,
            "lens_registry_migrate_" + way,
            "Migrate documents " + way)
        .pathParameter("version", "Schema version ID")
        .jsonBody(SHAPE)
        .answers("{\"type\":\"array\",\"items\":{\"type\":\"object\"}}");
  }

  @Override
  public Response handle(HttpCall call) {
    JsonMembers body = call.bodyJson(SHAPE);
    String versionId =
        Objects.requireNonNullElse(body.textOrNull("CollectionID"), call.pathParameter("version"));
    Iterator<JsonNode> data = body.get("Data").iterator();
    ItemSource given =
        () -> data.hasNext() ? data.next().toString().getBytes(StandardCharsets.UTF_8) : null;
    return call.transact(
        true,
        transaction -> {
          LensConfig lens = lens(transaction, versionId);
          ItemSource made = given;
          if (lens != null) {
            made = lenses.open(isDown ? lens.inverted() : lens, given);
          }
          return Response.json(list(made));
        });
  }

  private static JsonWriter list(ItemSource items) {
    byte[] item = items.next();
    if (item == null) {
      return new JsonWriter().nullValue();
    }
    var json = new JsonWriter().beginArray();
    while (item != null) {
      JsonBody.parse(item); // a module may return invalid JSON
      json.raw(item, 0, item.length);
      QueryLimits.DEFAULT.checkResponseSize(json.length());
      item = items.next();
    }
    return json.endArray();
  }

  private @Nullable LensConfig lens(Transaction transaction, String versionId) {
    LensConfig given = lenses.registered(versionId);
    if (given != null) {
      return given;
    }
    return transaction
        .catalog()
        .anyByVersionId(versionId)
        .map(CollectionVersion::transformJson)
        .map(LensConfig::parse)
        .orElse(null);
  }
}
