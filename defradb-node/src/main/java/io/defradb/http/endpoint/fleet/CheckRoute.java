package io.defradb.http.endpoint.fleet;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.FleetCheck.Comparison;
import io.defradb.http.Response;
import io.defradb.json.Selector;
import io.defradb.replication.CheckReport;
import io.defradb.replication.CheckReport.Finding;
import io.defradb.replication.CheckReport.Kind;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Defines the HTTP operation {@code POST /api/v0/fleet/check}, which compares what the members
 * hold. It names documents and can transfer them, so it needs the permission to change the fleet.
 */
final class CheckRoute {
  private static final int LISTED_MAX = 10_000;

  private record CheckRequest(
      @Selector List<String> members,
      @Selector SortedMap<String, String> labels,
      @Selector List<String> collections,
      boolean repair,
      @Nullable Long limit) {}

  private record CheckBody(
      @JsonUnwrapped Summary summary, List<String> absentHubs, List<ComparisonBody> comparisons) {
    static CheckBody of(FleetCheck check) {
      return new CheckBody(
          Summary.of(check.result(), check::count, check.repaired()),
          check.absentHubs(),
          check.comparisons().stream().map(ComparisonBody::of).toList());
    }
  }

  private record Summary(FleetCheck.Result result, Map<Kind, Long> counts, long repaired) {
    static Summary of(FleetCheck.Result result, ToLongFunction<Kind> count, long repaired) {
      Map<Kind, Long> counts = new EnumMap<>(Kind.class);
      Stream.of(Kind.values()).forEach(kind -> counts.put(kind, count.applyAsLong(kind)));
      return new Summary(result, counts, repaired);
    }
  }

  private record ComparisonBody(
      String member,
      String hub,
      String collection,
      long documents,
      @JsonUnwrapped Summary summary,
      List<FindingBody> findings,
      List<CheckReport.Unverified> unverified) {
    static ComparisonBody of(Comparison comparison) {
      CheckReport report = comparison.report();
      return new ComparisonBody(
          comparison.member(),
          comparison.hub(),
          report.collection(),
          report.documents(),
          Summary.of(comparison.result(), report::count, report.repaired()),
          report.findings().stream().map(it -> FindingBody.of(comparison, it)).toList(),
          report.unverified());
    }
  }

  private record FindingBody(
      String docId,
      Kind kind,
      List<String> at,
      List<String> memberHeads,
      List<String> hubHeads,
      String detail) {
    static FindingBody of(Comparison comparison, Finding it) {
      return new FindingBody(
          it.docId(), it.kind(), lacking(comparison, it), it.here(), it.there(), it.detail());
    }
  }

  private CheckRoute() {}

  static List<FleetRoute> all() {
    return List.of(
        new FleetRoute(
            FleetRoute.post("/fleet/check", "fleet_check", "Compare what the members hold")
                .jsonBody(CheckRequest.class)
                .answers(CheckBody.class),
            (fleet, call) ->
                new Response.Async(
                    call.cancellable(fleet.check(request(call.bodyJson(CheckRequest.class))))
                        .thenApply(check -> Response.json(CheckBody.of(check))))));
  }

  private static FleetCheck.Request request(CheckRequest body) {
    long limit = body.limit() == null ? FleetCheck.Request.LISTED : body.limit();
    if (limit < 0 || limit > LISTED_MAX) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "the limit is out of range", "Max", LISTED_MAX);
    }
    return new FleetCheck.Request(
        body.members(), body.labels(), body.collections(), body.repair(), (int) limit);
  }

  private static List<String> lacking(Comparison comparison, Finding finding) {
    return switch (finding.lacking()) {
      case HERE -> List.of(comparison.member());
      case THERE -> List.of(comparison.hub());
      case BOTH -> List.of(comparison.member(), comparison.hub());
    };
  }
}
