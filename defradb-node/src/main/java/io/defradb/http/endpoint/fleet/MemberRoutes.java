package io.defradb.http.endpoint.fleet;

import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.Fleet;
import io.defradb.fleet.Invitation;
import io.defradb.http.HttpCall;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.TreeMap;

/** Defines the HTTP operations that invite and revoke the members of a fleet. */
final class MemberRoutes {
  private static final Duration LIFETIME = Duration.ofDays(1);
  private static final JsonShape INVITATION =
      JsonShape.of("http.invitationRequest")
          .text("name")
          .text("role")
          .with("labels", new JsonType.MapOf(JsonType.Simple.TEXT))
          .integer("uses")
          .integer("lifetimeSeconds");
  private static final JsonShape REVOCATION =
      JsonShape.of("http.revocationRequest").text("name").flag("keepCommits");

  private MemberRoutes() {}

  static List<FleetRoute> all() {
    return List.of(
        new FleetRoute(
            FleetRoute.post("/fleet/invite", "fleet_invite", "Create a token for joining the fleet")
                .jsonBody(
                    """
                    {"type":"object","properties":{"name":{"type":"string"},"role":{"type":"string"},
                    "labels":{"type":"object","additionalProperties":{"type":"string"}},
                    "uses":{"type":"integer","minimum":1,"default":1},
                    "lifetimeSeconds":{"type":"integer","minimum":1,"default":86400}}}\
                    """)
                .answers(
                    """
                    {"type":"object","properties":{"token":{"type":"string"},"role":{"type":"string"},
                    "uses":{"type":"integer"},"expiry":{"type":"string","format":"date-time"}}}\
                    """),
            MemberRoutes::invite),
        new FleetRoute(
            FleetRoute.post("/fleet/revoke", "fleet_revoke", "Exclude a member permanently")
                .jsonBody(
                    """
                    {"type":"object","required":["name"],"properties":{"name":{"type":"string"},
                    "keepCommits":{"type":"boolean"}}}\
                    """),
            MemberRoutes::revoke));
  }

  private static Response invite(Fleet fleet, HttpCall call) {
    JsonMembers body = call.bodyJson(INVITATION);
    var labels = new TreeMap<String, String>();
    body.get("labels")
        .properties()
        .forEach(label -> labels.put(label.getKey(), label.getValue().asText("")));
    Invitation invitation =
        fleet.invite(
            new Invitation.Request(
                body.text("name"),
                body.text("role"),
                labels,
                positive(body, "uses", 1),
                Duration.ofSeconds(positive(body, "lifetimeSeconds", (int) LIFETIME.toSeconds()))));
    var json = new JsonWriter().beginObject().name("token").string(invitation.token());
    json.name("role").string(invitation.role()).name("uses").number(invitation.uses());
    json.name("expiry").string(invitation.expiry().truncatedTo(ChronoUnit.SECONDS).toString());
    return Response.json(json.endObject());
  }

  private static int positive(JsonMembers body, String name, int initial) {
    long value = body.isSet(name) ? body.longInteger(name) : initial;
    if (value < 1 || value > Integer.MAX_VALUE) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, name + " must be a positive 32-bit integer", "Value", value);
    }
    return (int) value;
  }

  private static Response revoke(Fleet fleet, HttpCall call) {
    JsonMembers body = call.bodyJson(REVOCATION);
    fleet.revoke(body.text("name"), body.flag("keepCommits"));
    return Response.empty();
  }
}
