package io.defradb.fleet.hub;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.MemberChange;
import io.defradb.fleet.signed.Certificate;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.signed.SignedRecord;
import io.defradb.fleet.state.FleetRecords;
import io.defradb.fleet.state.FleetState;
import io.defradb.fleet.state.RecordBatch;
import io.defradb.fleet.state.RecordSet;
import io.defradb.multiformats.Bytes;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Changes the role and labels of devices. A change is a signed record that every member passes on.
 * An older certificate therefore gives no rights, also at a hub that was restored from a backup and
 * has met any informed member.
 */
public record Assignments(FleetRecords records, Registry registry, InstantSource clock) {
  /** The limit of changed devices. With the revocations, their fingerprints fit into a request. */
  private static final int COUNT_MAX = 10_000;

  /** Returns a device as a change would leave it. Throws {@code INVALID_ARGUMENT}. */
  public Member changed(Member device, MemberChange change) {
    FleetState state = records.require();
    if (state.isHub(device.peer()) || state.isRevoked(device.peer())) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          state.isHub(device.peer())
              ? "a hub has no labels; the description names its group"
              : "the member has been revoked",
          "Name",
          change.name());
    }
    Map<String, String> labels = new TreeMap<>(device.labels());
    labels.keySet().removeAll(change.removedLabels());
    labels.putAll(change.labels());
    var next =
        new Member(
            device.name(),
            device.peer(),
            device.did(),
            change.role().isEmpty() ? device.role() : change.role(),
            labels);
    InvitationRules.check(next, state);
    return next;
  }

  /** Gives a device its role and labels, which replace those of all its certificates. */
  void assign(Member device) {
    Bytes invitation =
        registry.find(device.peer()).map(RegisteredDevice::invitation).orElse(Bytes.EMPTY);
    publish(next(device, invitation));
  }

  /**
   * Returns the certificate that replaces all earlier ones of a device. Its serial is the time, so
   * that it also replaces those which this hub has lost or has not received yet.
   */
  Certificate next(Member device, Bytes invitation) {
    RecordSet<Certificate> assigned = records.require().assignments();
    if (assigned.all().size() >= COUNT_MAX && assigned.find(device.peer()).isEmpty()) {
      throw new DefraException(
          ErrorCode.FORBIDDEN, "the fleet has too many changed members", "Max", COUNT_MAX);
    }
    long known = registry.find(device.peer()).map(it -> it.certificate().serial()).orElse(1L);
    return Certificate.issue(
        device, Math.max(known + 1, clock.millis()), invitation, clock.instant());
  }

  void publish(Certificate certificate) {
    SignedRecord record =
        records.sign(
            SignedRecord.Kind.ASSIGNMENT,
            records.require().charter().fleetId(),
            certificate.toFields().encode());
    registry.merge(List.of(RegisteredDevice.of(certificate)));
    records.merge(new RecordBatch(null, null, null, List.of(), List.of(record)));
  }

  /** On a hub, makes the registry conform to the stored and received changes. */
  public void register() {
    records
        .state()
        .filter(FleetState::isHub)
        .ifPresent(state ->
            registry.merge(
                state.assignments().all().stream()
                    .map(each -> RegisteredDevice.of(each.value()))
                    .toList()));
  }
}
