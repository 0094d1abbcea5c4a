package io.defradb.http.endpoint.fleet;

import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.FleetCheck.Comparison;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType;
import io.defradb.replication.CheckReport;
import io.defradb.replication.CheckReport.Finding;
import io.defradb.replication.CheckReport.Kind;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Defines the HTTP operation {@code POST /api/v0/fleet/check}, which compares what the members
 * hold. It names documents and can transfer them, so it needs the permission to change the fleet.
 */
final class CheckRoute {
  private static final int LISTED_MAX = 10_000;

  private static final JsonShape REQUEST =
      JsonShape.of("http.checkRequest")
          .texts("members")
          .with("labels", new JsonType.MapOf(JsonType.Simple.TEXT))
          .texts("collections")
          .flag("repair")
          .integer("limit")
          .selecting("members", "labels", "collections");

  private static final String SUMMARY =
      """
      "result":{"type":"string","enum":["equal","unverified","different"]},
      "counts":{"type":"object","properties":{"lost":{"type":"integer"},"missing":{"type":"integer"},
      "different":{"type":"integer"},"unapplied":{"type":"integer"},"unverified":{"type":"integer"},
      "overdue":{"type":"integer"},"pending":{"type":"integer"}}},"repaired":{"type":"integer"}\
      """;

  private static final String RESULT =
      """
      {"type":"object","properties":{SUMMARY,"absentHubs":{"type":"array","items":{"type":"string"}},
      "comparisons":{"type":"array","items":{"type":"object","properties":{
      "member":{"type":"string"},"hub":{"type":"string"},"collection":{"type":"string"},
      "documents":{"type":"integer"},SUMMARY,
      "findings":{"type":"array","items":{"type":"object","properties":{"docId":{"type":"string"},
      "kind":{"type":"string"},"at":{"type":"array","items":{"type":"string"}},
      "memberHeads":{"type":"array","items":{"type":"string"}},
      "hubHeads":{"type":"array","items":{"type":"string"}},"detail":{"type":"string"}}}},
      "unverified":{"type":"array","items":{"type":"object","properties":{"cause":{"type":"string",
      "enum":["expired_markers","removed_history","overdue","silent","old_version","unsupported",
      "failed"]},"detail":{"type":"string"}}}}}}}}}\
      """
          .replace("SUMMARY", SUMMARY);

  private CheckRoute() {}

  static List<FleetRoute> all() {
    return List.of(
        new FleetRoute(
            FleetRoute.post("/fleet/check", "fleet_check", "Compare what the members hold")
                .jsonBody(REQUEST)
                .answers(RESULT),
            (fleet, call) ->
                new Response.Async(
                    call.cancellable(fleet.check(request(call.bodyJson(REQUEST))))
                        .thenApply(CheckRoute::response))));
  }

  private static FleetCheck.Request request(JsonMembers body) {
    var labels = new TreeMap<String, String>();
    body.get("labels")
        .properties()
        .forEach(label -> labels.put(label.getKey(), label.getValue().asText("")));
    long limit = body.isSet("limit") ? body.longInteger("limit") : FleetCheck.Request.LISTED;
    if (limit < 0 || limit > LISTED_MAX) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "the limit is out of range", "Max", LISTED_MAX);
    }
    return new FleetCheck.Request(
        body.texts("members"), labels, body.texts("collections"), body.flag("repair"), (int) limit);
  }

  private static Response response(FleetCheck check) {
    var json = new JsonWriter().beginObject();
    writeSummary(json, check.result(), check::count, check.repaired());
    write(json.name("absentHubs"), check.absentHubs());
    json.name("comparisons").beginArray();
    check.comparisons().forEach(comparison -> write(json, comparison));
    return Response.json(json.endArray().endObject());
  }

  private static void writeSummary(
      JsonWriter json, FleetCheck.Result result, ToLongFunction<Kind> counts, long repaired) {
    json.name("result").string(result.label()).name("counts").beginObject();
    for (Kind kind : Kind.values()) {
      json.name(kind.label()).number(counts.applyAsLong(kind));
    }
    json.endObject().name("repaired").number(repaired);
  }

  private static void write(JsonWriter json, Comparison comparison) {
    CheckReport report = comparison.report();
    json.beginObject().name("member").string(comparison.member());
    json.name("hub").string(comparison.hub()).name("collection").string(report.collection());
    json.name("documents").number(report.documents());
    writeSummary(json, comparison.result(), report::count, report.repaired());
    json.name("findings").beginArray();
    for (Finding finding : report.findings()) {
      json.beginObject().name("docId").string(finding.docId());
      json.name("kind").string(finding.kind().label());
      write(json.name("at"), lacking(comparison, finding));
      write(json.name("memberHeads"), finding.here());
      write(json.name("hubHeads"), finding.there());
      json.name("detail").string(finding.detail()).endObject();
    }
    json.endArray().name("unverified").beginArray();
    for (CheckReport.Unverified part : report.unverified()) {
      json.beginObject().name("cause").string(part.cause().label());
      json.name("detail").string(part.detail()).endObject();
    }
    json.endArray().endObject();
  }

  private static List<String> lacking(Comparison comparison, Finding finding) {
    return switch (finding.lacking()) {
      case HERE -> List.of(comparison.member());
      case THERE -> List.of(comparison.hub());
      case BOTH -> List.of(comparison.member(), comparison.hub());
    };
  }

  private static void write(JsonWriter json, List<String> strings) {
    json.beginArray();
    strings.forEach(json::string);
    json.endArray();
  }
}
