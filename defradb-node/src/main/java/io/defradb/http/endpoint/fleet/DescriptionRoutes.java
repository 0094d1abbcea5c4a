package io.defradb.http.endpoint.fleet;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.Plan;
import io.defradb.http.HttpCall;
import io.defradb.http.Response;
import java.util.List;

/** Defines the HTTP operations that plan and apply the text of a {@code fleet.yaml}. */
final class DescriptionRoutes {

  private DescriptionRoutes() {}

  static List<FleetRoute> all() {
    return List.of(
        new FleetRoute(
            FleetRoute.post("/fleet/plan", "fleet_plan", "List the changes that a file would make")
                .textBody()
                .answers(Plan.class),
            (fleet, call) -> Response.json(fleet.plan(call.bodyText(), call.principal()))),
        new FleetRoute(
            FleetRoute.post("/fleet/apply", "fleet_apply", "Create the fleet, or roll out a change")
                .query(
                    "number",
                    "The number of the reviewed plan; fails if the fleet has changed since then",
                    "{\"type\":\"integer\",\"minimum\":0}")
                .queryFlag("confirm", "Proceed even if undelivered writes are stranded")
                .textBody()
                .answers(Plan.class),
            (fleet, call) ->
                Response.json(
                    fleet.apply(
                        call.bodyText(),
                        number(call),
                        call.principal(),
                        MemberRoutes.confirmation(call.queryFlag("confirm"), false)))));
  }

  private static long number(HttpCall call) {
    String number = call.query("number");
    if (number != null && !number.matches("[0-9]{1,18}")) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "number must be the number of a plan", "Number", number);
    }
    return number == null ? 0 : Long.parseLong(number);
  }
}
