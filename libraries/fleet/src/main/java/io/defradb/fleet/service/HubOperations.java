package io.defradb.fleet.service;

import io.defradb.acp.Principal;
import io.defradb.db.account.NoticeStore;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.Fleet;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.FleetStatus;
import io.defradb.fleet.Invitation;
import io.defradb.fleet.MemberChange;
import io.defradb.fleet.Plan;
import io.defradb.fleet.Stranding;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.description.Hub;
import io.defradb.fleet.hub.Roster;
import io.defradb.fleet.rollout.Rollout;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.signed.JoinToken;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.signed.Signed;
import io.defradb.fleet.state.FleetRecords;
import io.defradb.fleet.state.FleetState;
import io.defradb.fleet.state.RecordBatch;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements the fleet operations for the operator of a node.
 *
 * @param reportWait see {@link Strandings}; zero = no operation waits for another node
 */
record HubOperations(FleetMember member, Duration reportWait) implements Fleet {

  @Override
  public Plan plan(String yaml, Principal caller) {
    return withRepairs(prepare(yaml, caller).plan());
  }

  /** Adds the steps that make this hub conform again. They need no new description. */
  private Plan withRepairs(Plan plan) {
    List<String> steps = new ArrayList<>(plan.steps());
    member.membership.records().state().stream()
        .flatMap(state -> member.follower.deviations(state).stream())
        .forEach(it -> steps.add("Repair this hub, on which " + it + "."));
    return new Plan(plan.fleet(), plan.number(), steps, plan.strandings(), plan.warnings());
  }

  private Rollout.Prepared prepare(String yaml, Principal caller) {
    member.node.requireLastingKeys();
    FleetState state = member.isActive() ? requireHub() : null;
    if (state == null) {
      return member.rollout.prepare(yaml, null, caller);
    }
    long number = member.membership.highestDescriptionNumber(state) + 1;
    Rollout.Prepared prepared =
        member.rollout.prepare(yaml, state.description().orElseThrow(), number, caller);
    Displacements.requireHubs(state.charter(), prepared.next());
    List<Member> devices = member.membership.registry().devices(state);
    Plan plan =
        prepared
            .plan()
            .with(strandings(state).ofDescription(prepared.next(), devices))
            .withWarnings(UnfitDevices.warnings(prepared.next(), devices))
            .withWarnings(MovedHubs.warnings(state, prepared.next(), devices));
    return new Rollout.Prepared(plan, prepared.next());
  }

  private Strandings strandings(FleetState state) {
    return new Strandings(member, state, reportWait);
  }

  @Override
  public Plan apply(String yaml, long expectedNumber, Principal caller, Confirmation confirmation) {
    return member.follower.exclusively(() -> {
      FleetRecords records = member.membership.records();
      Signed<Description> base = records.state().map(FleetState::signedDescription).orElse(null);
      Rollout.Prepared prepared = prepare(yaml, caller);
      if (expectedNumber != 0 && expectedNumber != prepared.plan().number()) {
        throw changed();
      }
      confirmation.check(prepared.plan().strandings());
      Plan plan = withRepairs(prepared.plan());
      if (!plan.equals(prepared.plan())) {
        repair(prepared.plan().steps().isEmpty());
      }
      if (!prepared.plan().steps().isEmpty()) {
        member.follower.apply(prepared.next()); // so that no member gets what a hub cannot apply
      }
      records.exclusively(() -> publish(base, prepared, yaml));
      member.activate();
      return plan;
    });
  }

  /** Has the description applied again. A new description does that, and may remove an obstacle. */
  private void repair(boolean isUnchanged) {
    member.follower.repeat();
    if (isUnchanged) {
      member.follower.follow();
      String error = member.follower.progress().error();
      if (!error.isEmpty()) {
        throw new DefraException(ErrorCode.UNAVAILABLE, "cannot repair this hub: " + error);
      }
    }
  }

  private static DefraException changed() {
    return new DefraException(
        ErrorCode.POSITION_MISMATCH,
        "the fleet's description has changed since the plan was made; apply the file again");
  }

  private void publish(@Nullable Signed<Description> base, Rollout.Prepared prepared, String yaml) {
    FleetRecords records = member.membership.records();
    if (base != null && !base.value().equals(records.require().description().orElseThrow())) {
      throw changed();
    }
    Instant now = member.membership.clock().instant();
    if (base != null && prepared.plan().steps().isEmpty()) {
      member.displacements.confirm(base, yaml, now);
      return;
    }
    Signed<Charter> charter =
        records.state().map(FleetState::signedCharter).orElseGet(() -> found(prepared.next()));
    Signed<Description> signed =
        member.displacements.issue(charter.value(), base, prepared.next(), yaml, now);
    records.merge(
        charter.value().fleetId(),
        new RecordBatch(charter.record(), null, signed.record(), List.of(), List.of()));
  }

  private Signed<Charter> found(Description first) {
    Host host = member.membership.host();
    return member.rootKey.found(
        new Charter.CharterHub(
            first.hubs().getFirst().name(), host.id(), member.node.did(), host.addresses()));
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
  public Invitation invite(Invitation.Request request, Confirmation confirmation) {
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
    var hub = new PeerAddresses(host.id(), addresses);
    Member device = roster(state).activeDevice(request.name()).orElse(null);
    if (device == null) {
      return member.enrolment.invite(request, hub, List.of());
    }
    Set<String> removed = request.labels().isEmpty() ? Set.of() : device.labels().keySet();
    Member next =
        member
            .membership
            .assignments()
            .changed(
                device,
                new MemberChange(request.name(), request.role(), request.labels(), removed));
    List<Stranding> strandings = strandings(state).ofChange(device, next);
    confirmation.check(strandings);
    return member.enrolment.invite(
        new Invitation.Request(
            request.name(),
            next.role(),
            next.labels(),
            request.uses(),
            request.lifetime(),
            request.formerFleet()),
        hub,
        strandings);
  }

  private Roster roster(FleetState state) {
    return new Roster(state, member.membership.registry());
  }

  @Override
  public List<Stranding> change(MemberChange change, Confirmation confirmation) {
    FleetState state = requireHub();
    Member device = roster(state).require(change.name());
    Member next = member.membership.assignments().changed(device, change);
    List<Stranding> strandings = strandings(state).ofChange(device, next);
    confirmation.check(strandings);
    member.enrolment.assign(next);
    return strandings;
  }

  @Override
  public void admit(String name) {
    FleetState state = requireHub();
    member.enrolment.admit(
        rejected(state, name)
            .orElseThrow(() ->
                new DefraException(
                    ErrorCode.INVALID_ARGUMENT,
                    "this hub has rejected no device with this name since its start; `defradb fleet status` lists the names",
                    "Name",
                    name)));
  }

  /** Returns the rejected device with a name or peer ID. */
  private Optional<Member> rejected(FleetState state, String name) {
    return member.membership.rejected().byName(roster(state)).entrySet().stream()
        .filter(it ->
            it.getKey().equals(name) || it.getValue().claimed().peer().toString().equals(name))
        .map(it -> it.getValue().claimed())
        .findFirst();
  }

  @Override
  public void join(String token) {
    JoinToken parsed = JoinToken.parse(token);
    FleetState state =
        member
            .membership
            .records()
            .state()
            .filter(it -> !it.isHub() && it.member().isPresent())
            .orElseThrow(() ->
                new DefraException(
                    ErrorCode.INVALID_REQUEST,
                    "this node is not a device of a fleet; join with `defradb start --join`"));
    FleetServices.requireSameFleet(state, parsed);
    CompletionStage<Void> result = member.rejoining.redeem(parsed);
    member.rejoining.start();
    Duration limit = reportWait.plus(reportWait); // for the connection, and then for the response
    if (!FleetServices.await(result, limit) && !reportWait.isZero()) {
      throw new DefraException(ErrorCode.UNAVAILABLE, "the hub of the token has not responded yet");
    }
  }

  @Override
  public List<Stranding> revoke(String name, boolean keepsCommits, Confirmation confirmation) {
    FleetState state = requireHub();
    // The identity in the certificate of a revoked hub may be that of another member.
    Member revoked =
        rejected(state, name)
            .map(it -> new Member(it.name(), it.peer(), "", it.role(), it.labels()))
            .orElseGet(() -> roster(state).requireOrUnknown(name));
    member.enrolment.requireRevocable(revoked, keepsCommits);
    List<Stranding> strandings = strandings(state).ofRevocation(revoked);
    confirmation.check(strandings);
    Consumer<NoticeStore> recordLoss =
        strandings.stream().anyMatch(it -> it.documents() > 0)
            ? new RevokedBacklogs(member, state).lossOf(revoked)
            : account -> {};
    member.histories.recordRevocation(
        () -> member.enrolment.revoke(revoked, keepsCommits, recordLoss));
    return strandings;
  }

  @Override
  public Optional<FleetStatus> status() {
    return member.status();
  }

  @Override
  public void acknowledge(String name, Set<String> ids) {
    member.acknowledge(requireHub(), name, ids);
  }

  @Override
  public CompletableFuture<FleetCheck> check(FleetCheck.Request request) {
    return member.check(request);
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
