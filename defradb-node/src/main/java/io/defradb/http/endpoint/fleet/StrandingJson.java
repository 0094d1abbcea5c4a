package io.defradb.http.endpoint.fleet;

import io.defradb.document.JsonWriter;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.Stranding;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import java.util.List;

/** Reads the confirmation of a request, and writes the strandings of its response. */
final class StrandingJson {
  /** The property of a response, in JSON Schema. */
  static final String STRANDINGS =
      """
      "strandings":{"type":"array","items":{"type":"object","properties":{
      "member":{"type":"string"},"known":{"type":"boolean"},"documents":{"type":"integer"},
      "message":{"type":"string"}}}}\
      """;

  private StrandingJson() {}

  static Confirmation confirmation(JsonMembers body) {
    return confirmation(body.flag("confirm"), body.flag("strict"));
  }

  static Confirmation confirmation(boolean isConfirmed, boolean isStrict) {
    if (isConfirmed) {
      return Confirmation.GIVEN;
    }
    return isStrict ? Confirmation.REQUIRED_IF_POSSIBLE : Confirmation.REQUIRED_IF_KNOWN;
  }

  /** Adds the strandings to an open object, and ends it. */
  static Response finish(JsonWriter json, List<Stranding> strandings) {
    json.name("strandings").beginArray();
    for (Stranding each : strandings) {
      json.beginObject().name("member").string(each.member()).name("known").bool(each.isKnown());
      json.name("documents").number(each.documents()).name("message").string(each.message());
      json.endObject();
    }
    return Response.json(json.endArray().endObject());
  }
}
