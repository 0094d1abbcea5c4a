package io.defradb.http.endpoint.fleet;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.Fleet;
import io.defradb.fleet.Invitation;
import io.defradb.fleet.MemberChange;
import io.defradb.fleet.Stranding;
import io.defradb.http.HttpCall;
import io.defradb.http.Response;
import io.defradb.json.Required;
import io.defradb.json.Selector;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Defines the HTTP operations that invite, change, admit and revoke the members of a fleet. */
final class MemberRoutes {
  private static final Duration LIFETIME = Duration.ofDays(1);

  private record InvitationRequest(
      @Selector String name,
      @Selector String role,
      SortedMap<String, String> labels,
      @Nullable Long uses,
      @Nullable Long lifetimeSeconds,
      @Selector String fromFleet,
      boolean confirm,
      boolean strict) {}

  private record RevocationRequest(
      @Required String name, boolean keepCommits, boolean confirm, boolean strict) {}

  private record ChangeRequest(
      @Required String name,
      @Selector String role,
      SortedMap<String, String> labels,
      Set<String> removeLabels,
      boolean confirm,
      boolean strict) {}

  private record AdmissionRequest(@Required String name) {}

  private record JoinRequest(@Required String token) {}

  private record Stranded(List<Stranding> strandings) {}

  private MemberRoutes() {}

  static List<FleetRoute> all() {
    return List.of(
        new FleetRoute(
            FleetRoute.post("/fleet/invite", "fleet_invite", "Create a token for joining the fleet")
                .jsonBody(InvitationRequest.class)
                .answers(Invitation.class),
            MemberRoutes::invite),
        new FleetRoute(
            FleetRoute.post(
                    "/fleet/change", "fleet_change", "Change the role and labels of a device")
                .jsonBody(ChangeRequest.class)
                .answers(Stranded.class),
            MemberRoutes::change),
        new FleetRoute(
            FleetRoute.post(
                    "/fleet/admit",
                    "fleet_admit",
                    "Admit a device that only a revoked hub has certified")
                .jsonBody(AdmissionRequest.class),
            MemberRoutes::admit),
        new FleetRoute(
            FleetRoute.post("/fleet/join", "fleet_join", "Redeem a new token on a running device")
                .jsonBody(JoinRequest.class),
            MemberRoutes::join),
        new FleetRoute(
            FleetRoute.post("/fleet/revoke", "fleet_revoke", "Exclude a member permanently")
                .jsonBody(RevocationRequest.class)
                .answers(Stranded.class),
            MemberRoutes::revoke));
  }

  static Confirmation confirmation(boolean isConfirmed, boolean isStrict) {
    if (isConfirmed) {
      return Confirmation.GIVEN;
    }
    return isStrict ? Confirmation.REQUIRED_IF_POSSIBLE : Confirmation.REQUIRED_IF_KNOWN;
  }

  private static Response invite(Fleet fleet, HttpCall call) {
    InvitationRequest body = call.bodyJson(InvitationRequest.class);
    Invitation invitation =
        fleet.invite(
            new Invitation.Request(
                body.name(),
                body.role(),
                body.labels(),
                positive("uses", body.uses(), 1),
                Duration.ofSeconds(
                    positive("lifetimeSeconds", body.lifetimeSeconds(), LIFETIME.toSeconds())),
                body.fromFleet()),
            confirmation(body.confirm(), body.strict()));
    Instant expiry = invitation.expiry().truncatedTo(ChronoUnit.SECONDS);
    return Response.json(
        new Invitation(
            invitation.token(),
            invitation.role(),
            invitation.uses(),
            expiry,
            invitation.strandings()));
  }

  private static Response change(Fleet fleet, HttpCall call) {
    ChangeRequest body = call.bodyJson(ChangeRequest.class);
    var change = new MemberChange(body.name(), body.role(), body.labels(), body.removeLabels());
    return Response.json(
        new Stranded(fleet.change(change, confirmation(body.confirm(), body.strict()))));
  }

  private static Response admit(Fleet fleet, HttpCall call) {
    fleet.admit(call.bodyJson(AdmissionRequest.class).name());
    return Response.empty();
  }

  private static Response join(Fleet fleet, HttpCall call) {
    fleet.join(call.bodyJson(JoinRequest.class).token());
    return Response.empty();
  }

  private static int positive(String name, @Nullable Long given, long initial) {
    long value = given == null ? initial : given;
    if (value < 1 || value > Integer.MAX_VALUE) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, name + " must be a positive 32-bit integer", "Value", value);
    }
    return (int) value;
  }

  private static Response revoke(Fleet fleet, HttpCall call) {
    RevocationRequest body = call.bodyJson(RevocationRequest.class);
    Confirmation confirmation = confirmation(body.confirm(), body.strict());
    return Response.json(new Stranded(fleet.revoke(body.name(), body.keepCommits(), confirmation)));
  }
}
