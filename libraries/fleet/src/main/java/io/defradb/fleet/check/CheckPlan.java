package io.defradb.fleet.check;

import io.defradb.db.Catalog;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.FleetCheck.Comparison;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.MemberStatus.State;
import io.defradb.fleet.description.Access;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.description.Hub;
import io.defradb.fleet.description.ListedPeer;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.CheckReport;
import io.defradb.replication.CheckReport.Unverified.Cause;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/** Derives from the fleet's status which members compare which collections with which hub. */
final class CheckPlan {
  /** The comparisons to run, those between hubs first. */
  final List<Step> steps = new ArrayList<>();

  /** The comparisons that cannot run. */
  final List<Comparison> skipped = new ArrayList<>();

  /** See {@link FleetCheck#absentHubs}. */
  final List<String> absentHubs = new ArrayList<>();

  private final FleetState state;
  private final Description description;
  private final FleetCheck.Request request;
  private final List<String> collections;
  private final Catalog catalog;
  private final BiPredicate<PeerId, CollectionVersion> mayReturn;

  /** A node that takes part in a comparison. */
  record Node(String name, PeerId id) {}

  /** One comparison, which {@code member} runs. */
  record Step(Node member, Node hub, CollectionVersion collection) {}

  /**
   * Makes the plan. Throws INVALID_ARGUMENT if the request names what the fleet lacks, or selects
   * nothing to compare.
   *
   * @param members the members that this node knows
   * @param linkedHub the hub with which this node exchanges its flows, if it is a device
   * @param mayReturn selects the collections that a device compares even without a flow
   */
  CheckPlan(
      FleetState state,
      List<MemberStatus> members,
      Optional<PeerId> linkedHub,
      Catalog catalog,
      BiPredicate<PeerId, CollectionVersion> mayReturn,
      FleetCheck.Request request) {
    this.mayReturn = mayReturn;
    this.state = state;
    this.description = state.description().orElseThrow();
    this.request = request;
    this.catalog = catalog;
    this.collections =
        List.copyOf(
            new TreeSet<>(
                request.collections().isEmpty()
                    ? description.collections()
                    : request.collections()));
    List<MemberStatus> active =
        members.stream()
            .filter(it -> it.state() != State.REVOKED && state.listed(id(it)).isEmpty())
            .toList();
    List<ListedPeer> listed =
        state.isHub()
            ? description.peers().stream().filter(peer -> !peer.role().isEmpty()).toList()
            : List.of();
    validate(active, listed);

    List<MemberStatus> hubs = active.stream().filter(it -> state.isHub(id(it))).toList();
    for (int i = 0; i < hubs.size(); i++) {
      for (MemberStatus other : hubs.subList(i + 1, hubs.size())) {
        addHubs(hubs.get(i), other);
      }
    }
    if (state.isHub()) {
      description.hubs().stream()
          .map(Hub::name)
          .filter(name -> state.charter().hubs().stream().noneMatch(it -> it.name().equals(name)))
          .filter(name -> isSelected(name, Map.of()))
          .forEach(absentHubs::add);
    }
    active.stream()
        .filter(it -> !state.isHub(id(it)) && isSelected(it.name(), it.labels()))
        .forEach(device -> addDevice(device, state.isHub() ? hubOf(device) : linkedHub));
    listed.stream().filter(it -> isSelected(it.name(), it.labels())).forEach(this::addListed);
    boolean isPart =
        !(request.members().isEmpty()
            && request.labels().isEmpty()
            && request.collections().isEmpty());
    if (isPart && steps.isEmpty() && skipped.isEmpty()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "nothing can be compared, because no flow connects the selected members and collections");
    }
  }

  private void validate(List<MemberStatus> members, List<ListedPeer> listed) {
    for (String name : collections) {
      if (!description.collections().contains(name)) {
        throw invalid("the fleet has no such collection", "Collection", name);
      }
    }
    Map<String, Map<String, String>> labels = new HashMap<>();
    members.forEach(it -> labels.put(it.name(), it.labels()));
    listed.forEach(it -> labels.put(it.name(), it.labels()));
    for (String name : request.members()) {
      if (!labels.containsKey(name)) {
        throw invalid(
            state.isHub()
                ? "the fleet has no such member, or it is revoked"
                : "a device checks only itself; use the URL of a hub",
            "Member",
            name);
      }
    }
    if (labels.entrySet().stream().noneMatch(it -> isSelected(it.getKey(), it.getValue()))) {
      throw invalid("no active member is selected", "Labels", request.labels());
    }
  }

  private static DefraException invalid(String text, String name, Object value) {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, text, name, value);
  }

  private boolean isSelected(String name, Map<String, String> labels) {
    return (request.members().isEmpty() || request.members().contains(name))
        && labels.entrySet().containsAll(request.labels().entrySet());
  }

  /** This node runs its comparisons with other hubs itself. */
  private void addHubs(MemberStatus first, MemberStatus second) {
    if (!first.group().equals(second.group())
        || !(isSelected(first.name(), first.labels())
            || isSelected(second.name(), second.labels()))) {
      return;
    }
    boolean isSecondSelf = id(second).equals(state.self());
    MemberStatus member = isSecondSelf ? second : first;
    MemberStatus hub = isSecondSelf ? first : second;
    collections.forEach(name -> add(member, new Node(hub.name(), id(hub)), name));
  }

  private Optional<PeerId> hubOf(MemberStatus device) {
    return state.charter().hubs().stream()
        .filter(hub -> device.state() != State.SILENT && hub.name().equals(device.hub()))
        .map(Charter.CharterHub::peer)
        .findAny();
  }

  private void addDevice(MemberStatus device, Optional<PeerId> hubId) {
    Node hub =
        hubId.flatMap(state.charter()::hub).map(it -> new Node(it.name(), it.peer())).orElse(null);
    // The status appends a part of the peer ID to a name that several members have.
    String name = device.name().replaceFirst("~.*", "");
    Set<String> compared = new TreeSet<>(flows(device.role(), name, device.labels()));
    collections.stream()
        .flatMap(collection -> catalog.activeByName(collection).stream())
        .filter(collection -> mayReturn.test(id(device), collection))
        .forEach(collection -> compared.add(collection.name()));
    for (String collection : compared) {
      if (hub == null) {
        skip(device.name(), "", collection, Cause.SILENT, "no hub is connected to the member");
      } else {
        add(device, hub, collection);
      }
    }
  }

  private void addListed(ListedPeer peer) {
    for (String collection : flows(peer.role(), peer.name(), peer.labels())) {
      skip(
          peer.name(),
          "",
          collection,
          Cause.UNSUPPORTED,
          "a listed peer, such as a Go node, runs no checks");
    }
  }

  private List<String> flows(String role, String name, Map<String, String> labels) {
    return collections.stream()
        .filter(collection -> {
          Access access = description.access(role, name, labels, collection);
          return access.up().isPresent() || access.readable().isPresent();
        })
        .toList();
  }

  private void add(MemberStatus member, Node hub, String name) {
    CollectionVersion collection = catalog.activeByName(name).orElse(null);
    MemberReport report = member.report();
    if (member.state() == State.CLONED) {
      skip(member.name(), hub.name, name, Cause.FAILED, "two running nodes use the member's key");
    } else if (report != null && report.description() > state.descriptionNumber()) {
      skip(member.name(), hub.name, name, Cause.FAILED, "this node lacks the member's description");
    } else if (collection == null
        || (report != null
            && report.description() < state.descriptionNumber()
            && !report.descriptionError().isEmpty())) {
      String node = collection == null ? "this node" : "the member";
      skip(member.name(), hub.name, name, Cause.FAILED, node + " has not applied the description");
    } else {
      steps.add(new Step(new Node(member.name(), id(member)), hub, collection));
    }
  }

  private void skip(String member, String hub, String collection, Cause cause, String detail) {
    skipped.add(new Comparison(member, hub, CheckReport.unverified(collection, cause, detail)));
  }

  private static PeerId id(MemberStatus member) {
    return PeerId.parse(member.peerId());
  }
}
