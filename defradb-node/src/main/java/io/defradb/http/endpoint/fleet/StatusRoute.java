package io.defradb.http.endpoint.fleet;

import io.defradb.db.account.Account;
import io.defradb.document.JsonWriter;
import io.defradb.fleet.Fleet;
import io.defradb.fleet.FleetStatus;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.MemberStatus;
import io.defradb.http.HttpCall;
import io.defradb.http.Response;
import io.defradb.http.endpoint.p2p.AccountJson;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Defines the HTTP operation {@code GET /api/v0/fleet/status}, which lists the members with their
 * last reports. The response has the node's time, so that ages do not depend on the client's clock.
 * It also defines the operation that acknowledges what the status shows.
 */
final class StatusRoute {
  private static final String STATUS =
      """
      {"type":"object","properties":{"name":{"type":"string"},"id":{"type":"string"},
      "self":{"type":"string"},"description":{"type":"integer"},"hasKey":{"type":"boolean"},
      "rejectedConnections":{"type":"integer"},"time":{"type":"string","format":"date-time"},
      "members":{"type":"array","items":{"type":"object","properties":{"name":{"type":"string"},
      "peerId":{"type":"string"},"role":{"type":"string"},
      "labels":{"type":"object","additionalProperties":{"type":"string"}},"group":{"type":"string"},
      "state":{"type":"string","enum":["revoked","cloned","silent","failing","lagging","ok","unknown"]},
      "findings":{"type":"array","items":{"type":"string"}},
      "hub":{"type":"string"},"lastContact":{"type":"string","format":"date-time","nullable":true},
      "certificateExpiry":{"type":"string","format":"date-time","nullable":true},
      "report":{"type":"object","nullable":true,"properties":{"version":{"type":"string"},
      "description":{"type":"integer"},"descriptionError":{"type":"string"},
      "backlog":{"type":"integer"},"backlogAgeSeconds":{"type":"integer"},
      "freeDiskBytes":{"type":"integer","nullable":true},"rejectedCommits":{"type":"integer"},
      "sentBytes":{"type":"integer"},"receivedBytes":{"type":"integer"},
      "notes":{"type":"array","items":{"type":"string"}},
      "problems":{"type":"array","items":{"type":"string"}},
      "account":{"type":"object","nullable":true,"properties":{%s,
      "omittedEntries":{"type":"integer"},"omittedWarnings":{"type":"integer"},
      "behindSeconds":{"type":"integer"}}}}}}}}}}\
      """
          .formatted(AccountJson.PROPERTIES);

  private static final JsonShape ACKNOWLEDGEMENT =
      JsonShape.of("http.acknowledgementRequest").text("name").texts("entries");

  private StatusRoute() {}

  static List<FleetRoute> all(InstantSource clock) {
    return List.of(
        new FleetRoute(
            FleetRoute.get("/fleet/status", "fleet_status", "List the members and their state")
                .answers(STATUS),
            (fleet, call) ->
                fleet
                    .status()
                    .map(status -> response(status, clock.instant()))
                    .orElseGet(StatusRoute::noFleet)),
        new FleetRoute(
            FleetRoute.post(
                    "/fleet/acknowledge",
                    "fleet_acknowledge",
                    "Hide entries of a member's account and its warnings until they grow")
                .jsonBody(ACKNOWLEDGEMENT.requiring("name", "entries")),
            StatusRoute::acknowledge));
  }

  private static Response acknowledge(Fleet fleet, HttpCall call) {
    JsonMembers body = call.bodyJson(ACKNOWLEDGEMENT);
    fleet.acknowledge(body.text("name"), new TreeSet<>(body.texts("entries")));
    return Response.empty();
  }

  private static Response noFleet() {
    return Response.error(
        404,
        "this node belongs to no fleet: create one with \"defradb fleet apply\", or join one with"
            + " \"defradb start --join\"");
  }

  private static Response response(FleetStatus status, Instant now) {
    var json = new JsonWriter().beginObject().name("name").string(status.name());
    json.name("id").string(status.id()).name("self").string(status.self());
    json.name("description").number(status.description()).name("hasKey").bool(status.hasKey());
    json.name("rejectedConnections").number(status.rejectedConnections());
    write(json.name("time"), now);
    json.name("members").beginArray();
    status.members().forEach(member -> write(json, member));
    return Response.json(json.endArray().endObject());
  }

  private static void write(JsonWriter json, MemberStatus member) {
    json.beginObject().name("name").string(member.name()).name("peerId").string(member.peerId());
    json.name("role").string(member.role()).name("labels").beginObject();
    new TreeMap<>(member.labels()).forEach((name, value) -> json.name(name).string(value));
    json.endObject().name("group").string(member.group());
    json.name("state").string(member.state().name().toLowerCase(Locale.ROOT));
    json.name("hub").string(member.hub());
    write(json.name("lastContact"), member.lastContact());
    write(json.name("certificateExpiry"), member.certificateExpiry());
    json.name("findings").beginArray();
    member.findings().forEach(json::string);
    write(json.endArray().name("report"), member.report());
    json.endObject();
  }

  private static void write(JsonWriter json, @Nullable MemberReport report) {
    if (report == null) {
      json.nullValue();
      return;
    }
    json.beginObject().name("version").string(report.version());
    json.name("description").number(report.description());
    json.name("descriptionError").string(report.descriptionError());
    json.name("backlog").number(report.backlog());
    json.name("backlogAgeSeconds").number(report.backlogAge().toSeconds());
    json.name("freeDiskBytes");
    if (report.freeDiskBytes() < 0) {
      json.nullValue();
    } else {
      json.number(report.freeDiskBytes());
    }
    json.name("rejectedCommits").number(report.rejectedCommits());
    json.name("sentBytes").number(report.sentBytes());
    json.name("receivedBytes").number(report.receivedBytes());
    json.name("problems").beginArray();
    report.problems().forEach(json::string);
    json.endArray().name("notes").beginArray();
    report.notes().forEach(json::string);
    json.endArray().name("account");
    MemberAccount account = report.account();
    if (account == null) {
      json.nullValue();
    } else {
      AccountJson.write(
          json.beginObject(),
          new Account(
              report.backlog(),
              report.backlogAge(),
              account.pending(),
              account.entries(),
              account.acknowledgedWithheld()),
          account.warnings());
      json.name("omittedEntries").number(account.omittedEntries());
      json.name("omittedWarnings").number(account.omittedWarnings());
      json.name("behindSeconds").number(account.behind().toSeconds()).endObject();
    }
    json.endObject();
  }

  private static void write(JsonWriter json, @Nullable Instant time) {
    if (time == null) {
      json.nullValue();
    } else {
      json.string(time.truncatedTo(ChronoUnit.SECONDS).toString());
    }
  }
}
