package io.defradb.http.endpoint.fleet;

import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.Fleet;
import io.defradb.fleet.Invitation;
import io.defradb.fleet.MemberChange;
import io.defradb.fleet.Stranding;
import io.defradb.http.HttpCall;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Defines the HTTP operations that invite, change, admit and revoke the members of a fleet. */
final class MemberRoutes {
  private static final Duration LIFETIME = Duration.ofDays(1);
  private static final JsonShape INVITATION =
      JsonShape.of("http.invitationRequest")
          .text("name")
          .text("role")
          .with("labels", new JsonType.MapOf(JsonType.Simple.TEXT))
          .integer("uses")
          .integer("lifetimeSeconds")
          .text("fromFleet")
          .flag("confirm")
          .flag("strict")
          .selecting("name", "role", "fromFleet");
  private static final JsonShape REVOCATION =
      JsonShape.of("http.revocationRequest")
          .text("name")
          .flag("keepCommits")
          .flag("confirm")
          .flag("strict");
  private static final JsonShape CHANGE =
      JsonShape.of("http.memberChange")
          .text("name")
          .text("role")
          .with("labels", new JsonType.MapOf(JsonType.Simple.TEXT))
          .texts("removeLabels")
          .flag("confirm")
          .flag("strict")
          .selecting("role");
  private static final JsonShape ADMISSION = JsonShape.of("http.admissionRequest").text("name");
  private static final JsonShape JOIN = JsonShape.of("http.joinRequest").text("token");
  private static final String STRANDINGS =
      "{\"type\":\"object\",\"properties\":{" + StrandingJson.STRANDINGS + "}}";

  private MemberRoutes() {}

  static List<FleetRoute> all() {
    return List.of(
        new FleetRoute(
            FleetRoute.post("/fleet/invite", "fleet_invite", "Create a token for joining the fleet")
                .jsonBody(INVITATION)
                .answers(
                    """
                    {"type":"object","properties":{"token":{"type":"string"},"role":{"type":"string"},
                    "uses":{"type":"integer"},"expiry":{"type":"string","format":"date-time"},\
                    """
                        + StrandingJson.STRANDINGS
                        + "}}"),
            MemberRoutes::invite),
        new FleetRoute(
            FleetRoute.post(
                    "/fleet/change", "fleet_change", "Change the role and labels of a device")
                .jsonBody(CHANGE.requiring("name"))
                .answers(STRANDINGS),
            MemberRoutes::change),
        new FleetRoute(
            FleetRoute.post(
                    "/fleet/admit",
                    "fleet_admit",
                    "Admit a device that only a revoked hub has certified")
                .jsonBody(ADMISSION.requiring("name")),
            MemberRoutes::admit),
        new FleetRoute(
            FleetRoute.post("/fleet/join", "fleet_join", "Redeem a new token on a running device")
                .jsonBody(JOIN.requiring("token")),
            MemberRoutes::join),
        new FleetRoute(
            FleetRoute.post("/fleet/revoke", "fleet_revoke", "Exclude a member permanently")
                .jsonBody(REVOCATION.requiring("name"))
                .answers(STRANDINGS),
            MemberRoutes::revoke));
  }

  private static Response invite(Fleet fleet, HttpCall call) {
    JsonMembers body = call.bodyJson(INVITATION);
    Invitation invitation =
        fleet.invite(
            new Invitation.Request(
                body.text("name"),
                body.text("role"),
                labels(body),
                positive(body, "uses", 1),
                Duration.ofSeconds(positive(body, "lifetimeSeconds", (int) LIFETIME.toSeconds())),
                body.text("fromFleet")),
            StrandingJson.confirmation(body));
    var json = new JsonWriter().beginObject().name("token").string(invitation.token());
    json.name("role").string(invitation.role()).name("uses").number(invitation.uses());
    json.name("expiry").string(invitation.expiry().truncatedTo(ChronoUnit.SECONDS).toString());
    return StrandingJson.finish(json, invitation.strandings());
  }

  private static Map<String, String> labels(JsonMembers body) {
    var labels = new TreeMap<String, String>();
    body.get("labels")
        .properties()
        .forEach(label -> labels.put(label.getKey(), label.getValue().asText("")));
    return labels;
  }

  private static Response change(Fleet fleet, HttpCall call) {
    JsonMembers body = call.bodyJson(CHANGE);
    var change =
        new MemberChange(
            body.text("name"),
            body.text("role"),
            labels(body),
            Set.copyOf(body.texts("removeLabels")));
    return StrandingJson.finish(
        new JsonWriter().beginObject(), fleet.change(change, StrandingJson.confirmation(body)));
  }

  private static Response admit(Fleet fleet, HttpCall call) {
    fleet.admit(call.bodyJson(ADMISSION).text("name"));
    return Response.empty();
  }

  private static Response join(Fleet fleet, HttpCall call) {
    fleet.join(call.bodyJson(JOIN).text("token"));
    return Response.empty();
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
    List<Stranding> strandings =
        fleet.revoke(body.text("name"), body.flag("keepCommits"), StrandingJson.confirmation(body));
    return StrandingJson.finish(new JsonWriter().beginObject(), strandings);
  }
}
