package io.defradb.fleet.peer;

import io.defradb.fleet.MemberReport;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.hub.MemberHistory;
import io.defradb.fleet.hub.RegisteredDevice;
import io.defradb.fleet.hub.Registry;
import io.defradb.fleet.hub.ReportCodec;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.signed.Signed;
import io.defradb.fleet.state.FleetState;
import io.defradb.fleet.state.RecordBatch;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Creates and applies the messages of {@link RecordExchange}. Applying a message blocks. */
record RecordMessages(Membership membership) {
  private static final int RECORDS_MAX = 2000;
  private static final int DEVICES_MAX = 100;

  /** Returns the version of the registry if it is shared with a session's peer, or else 0. */
  long registryVersion(FleetState state, Session session) {
    return areHubs(state, session) ? membership.registry().version() : 0;
  }

  private static boolean areHubs(FleetState state, Session session) {
    return state.isHub() && state.isHub(session.peer());
  }

  Fields request(FleetState state, Session.Request request) {
    Inventory pulled = request.pulled();
    boolean needsRevocations =
        pulled != null && !pulled.revocations().equals(request.own().revocations());
    return request
        .own()
        .addTo(new Fields())
        .put("v", request.version())
        .put("a", request.after())
        .put("known", needsRevocations ? state.revocations().records().fingerprints() : null)
        .put(
            "assigned",
            pulled != null && pulled.mayOfferAssignments(request.own())
                ? state.assignments().fingerprints()
                : null)
        .put("wantsReport", request.wantsReport() ? true : null)
        .put("delay", request.delay().isEmpty() ? null : request.delay())
        .put("report", request.report() == null ? null : ReportCodec.encode(request.report()));
  }

  Fields respond(Session session, Fields request) {
    FleetState state = membership.records().require();
    membership.require(state, session.peer(), session.certificate);
    Inventory remote = Inventory.read(request);
    Inventory own = Inventory.of(state);
    session.received(
        remote, areHubs(state, session) ? request.number("v") : 0, membership.clock().instant());
    MemberReport report = request.optional("report", ReportCodec::decode);
    membership.recordContact(session.peer(), report);
    if (report != null) {
      session.reported = report;
    }
    session.remoteDelay = request.has("delay") ? request.text("delay") : "";
    Signed<Description> description = state.signedDescription();
    var batch =
        new RecordBatch(
            own.charter().equals(remote.charter()) ? null : state.signedCharter().record(),
            membership.renew(session),
            description != null && own.hasNewerDescriptionThan(remote)
                ? description.record()
                : null,
            request.has("known")
                ? state.revocations().records().missingFrom(request.bytes("known"), RECORDS_MAX)
                : List.of(),
            request.has("assigned")
                ? state.assignments().missingFrom(request.bytes("assigned"), RECORDS_MAX)
                : List.of());
    long version = registryVersion(state, session);
    Fields response = own.addTo(batch.toFields()).put("v", version);
    if (areHubs(state, session)) {
      Registry.Page page = membership.registry().changedAfter(request.number("a"), DEVICES_MAX);
      response
          .put("devices", page.devices().stream().map(this::withPresence).toList())
          .put("histories", page.histories().stream().map(MemberHistory::toFields).toList())
          .put("a", page.version())
          .put("t", membership.clock().millis());
    }
    Set<String> acknowledged = membership.undeliveredAcknowledgements(state, session.peer());
    if (request.has("report") && !acknowledged.isEmpty()) {
      response.put("acknowledged", List.copyOf(acknowledged));
    }
    session.responded(own, version);
    return response;
  }

  private Fields withPresence(RegisteredDevice device) {
    Optional<Presence> presence = membership.presence(device.member().peer());
    return device.toFields().put("presence", presence.map(Presence::toFields).orElse(null));
  }

  void accept(Session session, Session.Request request, Fields response) {
    RecordBatch batch = RecordBatch.of(response);
    Inventory before = Inventory.of(membership.records().require());
    if (response.has("t") && areHubs(membership.records().require(), session)) {
      Instant responded = Instant.ofEpochMilli(response.number("t"));
      membership
          .sessions()
          .recordClockLag(session.peer(), Duration.between(responded, request.begun()));
    }
    membership.records().receive(batch);
    if (!batch.assignments().isEmpty()) {
      membership.assignments().register();
    }
    FleetState state = membership.records().require();
    boolean hasDevices = areHubs(state, session) && response.has("a");
    if (hasDevices) {
      acceptDevices(session, response.list("devices", Fields.class));
      membership
          .registry()
          .mergeHistories(
              response.list("histories", Fields.class).stream().map(MemberHistory::of).toList());
    }
    session.received(
        Inventory.read(response),
        hasDevices ? response.number("v") : 0,
        membership.clock().instant());
    boolean hasMore =
        Math.max(batch.revocations().size(), batch.assignments().size()) == RECORDS_MAX
            && !Inventory.of(state).equals(before);
    session.succeed(request, !hasMore, hasDevices ? response.number("a") : request.after());
  }

  private void acceptDevices(Session session, List<Fields> entries) {
    List<RegisteredDevice> devices = entries.stream().map(RegisteredDevice::of).toList();
    membership.registry().merge(devices);
    for (int i = 0; i < devices.size(); i++) {
      Presence presence = entries.get(i).optional("presence", Presence::of);
      session.presences.compute(devices.get(i).member().peer(), (peer, earlier) -> presence);
    }
  }
}
