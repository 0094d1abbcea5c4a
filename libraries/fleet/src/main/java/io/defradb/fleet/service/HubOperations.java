package io.defradb.fleet.service;

import io.defradb.acp.Principal;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.Fleet;
import io.defradb.fleet.FleetStatus;
import io.defradb.fleet.Invitation;
import io.defradb.fleet.Plan;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.description.Hub;
import io.defradb.fleet.rollout.Rollout;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.signed.Signed;
import io.defradb.fleet.signed.SignedRecord;
import io.defradb.fleet.state.FleetRecords;
import io.defradb.fleet.state.FleetState;
import io.defradb.fleet.state.RecordBatch;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.multiformats.Bytes;
import java.util.List;
import java.util.Optional;

/** Implements the fleet operations for the operator of a node. */
record HubOperations(FleetMember member) implements Fleet {

  @Override
  public Plan plan(String yaml, Principal caller) {
    return prepare(yaml, caller).plan();
  }

  private Rollout.Prepared prepare(String yaml, Principal caller) {
    member.node.requireLastingKeys();
    FleetState state = member.isActive() ? requireHub() : null;
    Rollout.Prepared prepared =
        member.rollout.prepare(
            yaml, state == null ? null : state.description().orElseThrow(), caller);
    if (state != null) {
      for (Charter.CharterHub hub : state.charter().hubs()) {
        if (prepared.next().hubs().stream().noneMatch(each -> each.name().equals(hub.name()))) {
          throw new DefraException(
              ErrorCode.INVALID_ARGUMENT,
              "the file omits a hub that is a member; keep it under `hubs`, or revoke it first",
              "Hub",
              hub.name());
        }
      }
    }
    return prepared;
  }

  @Override
  public Plan apply(String yaml, long expectedNumber, Principal caller) {
    return member.follower.exclusively(
        () -> {
          Rollout.Prepared prepared = prepare(yaml, caller);
          if (expectedNumber != 0 && expectedNumber != prepared.plan().number()) {
            throw changed();
          }
          if (!prepared.plan().steps().isEmpty()) {
            member.follower.apply(
                prepared.next()); // so that no member gets what a hub cannot apply
            publish(prepared.next());
          }
          return prepared.plan();
        });
  }

  private static DefraException changed() {
    return new DefraException(
        ErrorCode.POSITION_MISMATCH,
        "the fleet's description has changed since the plan was made; apply the file again");
  }

  private void publish(Description next) {
    FleetRecords records = member.membership.records();
    Signed<Charter> charter =
        records.state().map(FleetState::signedCharter).orElseGet(() -> found(next));
    Bytes fleetId = charter.value().fleetId();
    SignedRecord signed = records.sign(SignedRecord.Kind.DESCRIPTION, fleetId, next.encode());
    records.merge(fleetId, new RecordBatch(charter.record(), null, signed, List.of()));
    member.activate();
    Signed<Description> adopted = records.require().signedDescription();
    if (adopted == null || !adopted.record().payload().equals(signed.payload())) {
      throw changed();
    }
  }

  private Signed<Charter> found(Description first) {
    Host host = member.membership.host();
    return member.rootKey.found(
        new Charter.CharterHub(
            first.hubs().get(0).name(), host.id(), member.node.did(), host.addresses()));
  }

  private FleetState requireHub() {
    if (member.isActive() && member.membership.records().state().isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_REQUEST, "this node is still joining a fleet");
    }
    FleetState state = member.membership.records().require();
    if (!state.isHub()) {
      throw new DefraException(
          ErrorCode.INVALID_REQUEST, "this node is not a hub of its fleet; use the URL of a hub");
    }
    if (state.description().isEmpty()) {
      throw new DefraException(
          ErrorCode.UNAVAILABLE, "this hub has not received the fleet's description yet");
    }
    return state;
  }

  @Override
  public Invitation invite(Invitation.Request request) {
    FleetState state = requireHub();
    Host host = member.membership.host();
    List<Multiaddr> addresses =
        state
            .describedHub(state.member().orElseThrow().name())
            .map(Hub::addresses)
            .filter(described -> !described.isEmpty())
            .orElseGet(host::addresses);
    if (addresses.isEmpty()) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG, "this hub has no peer address; start it with --p2paddr");
    }
    return member.enrolment.invite(request, new PeerAddresses(host.id(), addresses));
  }

  @Override
  public void revoke(String name, boolean keepsCommits) {
    requireHub();
    member.histories.recordRevocation(() -> member.enrolment.revoke(name, keepsCommits));
  }

  @Override
  public Optional<FleetStatus> status() {
    return member.status();
  }

  @Override
  public String exportKey() {
    requireHub();
    return member.rootKey.export();
  }

  @Override
  public void removeKey(String key) {
    requireHub();
    member.rootKey.remove(key);
  }

  @Override
  public void importKey(String key) {
    requireHub();
    member.rootKey.add(key);
  }

  @Override
  public void replaceKey() {
    requireHub();
    member.rootKey.replace();
  }
}
