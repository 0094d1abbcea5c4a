package io.defradb.fleet.rights;

import io.defradb.db.Transaction;
import io.defradb.db.erasure.OrderTraces;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.description.Access;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.description.Flow;
import io.defradb.fleet.hub.HistoryRecorder;
import io.defradb.fleet.hub.RegisteredDevice;
import io.defradb.fleet.hub.Registry;
import io.defradb.fleet.rights.Pairs.Pair;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.state.FleetRecords;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.FlowSettings;
import io.defradb.replication.FlowSettings.Pacing;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.FleetRules;
import io.defradb.replication.gate.Members;
import io.defradb.replication.gate.OpenRules;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.gate.scope.Scopes;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.stream.Collectors;

/**
 * Derives what is exchanged with each peer from the fleet's description. Collections that the
 * description does not name stay on their node.
 */
public final class FleetSharing implements Sharing, FlowSettings, Members {
  private final FleetRecords records;
  private final MemberDirectory directory;
  private final Registry registry;
  private final HistoryRecorder histories;
  private final PeerRules rules;
  private final Pairs pairs = new Pairs();
  private volatile boolean isJoining;

  public FleetSharing(
      FleetRecords records,
      MemberDirectory directory,
      Registry registry,
      HistoryRecorder histories) {
    this.records = records;
    this.registry = registry;
    this.histories = histories;
    this.directory = directory;
    this.rules = new FleetRules(this, new FleetAdmission(this, records, directory), this, this);
  }

  /** Shares nothing from now on until the fleet's description has arrived. */
  public void closeUntilJoined() {
    isJoining = true;
  }

  /** Returns the rules of the fleet, or the open ones while the node belongs to none. */
  public PeerRules rules() {
    return isJoining || records.state().isPresent() ? rules : OpenRules.DEFAULT;
  }

  Optional<Pair> pair(PeerId id) {
    FleetState state = records.state().orElse(null);
    return state == null
        ? Optional.empty()
        : directory.find(state, id).flatMap(peer -> pairs.of(state, peer));
  }

  @Override
  public Optional<String> sentFilter(PeerId peer, CollectionVersion collection) {

    return pair(peer)
        .filter(pair -> pair.isDescribed(collection))
        .flatMap(pair -> sentFilter(pair, collection));
  }

  private static Optional<String> sentFilter(Pair pair, CollectionVersion collection) {
    if (pair.isHub(pair.self())) {
      return pair.isHub(pair.peer())
          ? Optional.of(UNFILTERED)
          : pair.access(pair.peer(), collection).readable();
    }
    Access own = pair.access(pair.self(), collection);
    if (pair.isHub(pair.peer())) {
      return own.up();
    }
    // A document outside this device's own flows is local, and no other device gets it.
    Set<String> flows = new LinkedHashSet<>();
    own.up().ifPresent(flows::add);
    own.readable().ifPresent(flows::add);
    Optional<String> shared = Description.union(flows);
    return pair.access(pair.peer(), collection)
        .readable()
        .flatMap(readable -> shared.map(filter -> both(readable, filter)));
  }

  private static String both(String a, String b) {
    if (a.equals(UNFILTERED) || a.equals(b)) {
      return b;
    }
    return b.equals(UNFILTERED) ? a : "{\"_and\":[" + a + "," + b + "]}";
  }

  @Override
  public boolean sharesRights(PeerId peer) {
    return pair(peer).filter(pair -> pair.state().listed(peer).isEmpty()).isPresent();
  }

  @Override
  public boolean isAuthority(PeerId peer) {
    return pair(peer).filter(pair -> pair.isHub(pair.peer())).isPresent();
  }

  @Override
  public boolean isHub(PeerId node) {
    return records.state().filter(state -> state.isHub(node)).isPresent();
  }

  @Override
  public String withHubNames(String message) {
    String named = message;
    for (Charter.CharterHub hub :
        records.state().map(state -> state.charter().hubs()).orElse(List.of())) {
      if (named.contains(hub.peer().toString())) {
        named = named.replaceAll("(/\\S*)?" + hub.peer(), Matcher.quoteReplacement(hub.name()));
      }
    }
    return named;
  }

  /** The last orders of a dead hub may have reached only its devices. */
  @Override
  public boolean ordersErasures(PeerId node) {
    return records
        .state()
        .filter(state -> state.isHub(node) || directory.isRetiredHub(state, node))
        .isPresent();
  }

  @Override
  public List<FleetNode> members() {
    return records.state().stream()
        .flatMap(state ->
            directory
                .all(state)
                .map(
                    it -> new FleetNode(it.peer(), it.name(), directory.hasLeft(state, it.peer()))))
        .toList();
  }

  @Override
  public boolean haveReportedSince(Instant time) {
    return records.state().stream().allMatch(state -> directory.haveReportedSince(state, time));
  }

  @Override
  public Optional<Instant> lastContact(PeerId member) {
    return directory.contact(member).map(RegisteredDevice.Contact::time);
  }

  @Override
  public boolean mayHaveSupplied(String source, String receiver, long seq) {
    FleetState state = records.state().filter(FleetState::isHub).orElse(null);
    PeerId peer = PeerId.parse(source);
    if (state == null) {
      return false;
    }
    return registry
        .find(peer)
        .map(device -> state.isRevoked(peer) && mayHaveMet(device, receiver))
        .orElseGet(() -> registry.isFormerHub(state, peer) && histories.leftSeq(peer) >= seq);
  }

  private static boolean mayHaveMet(RegisteredDevice device, String revoked) {
    return Optional.ofNullable(device.contact())
        .map(RegisteredDevice.Contact::report)
        .map(MemberReport::account)
        .map(MemberAccount::revokedNeighbours)
        .filter(met -> met.size() >= MemberAccount.NEIGHBOURS_MAX || met.contains(revoked))
        .isPresent();
  }

  @Override
  public boolean mayLackMembers() {
    return histories.gap().exists()
        && records.state().filter(state -> state.charter().hubs().size() == 1).isPresent();
  }

  @Override
  public Set<String> revokedWriters(CollectionVersion collection, long seq) {
    FleetState state = records.state().filter(FleetState::isHub).orElse(null);
    if (state == null) {
      return Set.of();
    }
    var writers = new RevokedWriters(state, registry, collection);
    return writers
        .all()
        .filter(device -> histories.leftSeq(device) >= seq || writers.hasReportedBacklog(device))
        .map(PeerId::toString)
        .collect(Collectors.toSet());
  }

  @Override
  public List<String> grantedFilters(PeerId member, String collectionId) {
    return directory.grantedFilters(member, collectionId);
  }

  @Override
  public Set<String> holders(
      Transaction transaction, Scopes scopes, OrderTraces traces, Set<String> neighbours) {
    FleetState state = records.state().orElse(null);
    Set<String> holders = new TreeSet<>(neighbours);
    var past = new PastMatches(transaction, scopes, traces);
    if (state != null && state.isHub()) {
      histories.record();
      holders.addAll(new PossibleHolders(state, registry, histories, past).find());
    } else if (state != null) {
      holders.removeIf(id -> !mayRead(state, PeerId.parse(id), past));
    }
    return holders;
  }

  /** Returns false if a neighbour's certificate is known, and excludes all the documents. */
  private boolean mayRead(FleetState state, PeerId peer, PastMatches past) {
    Description description = state.description().orElse(null);
    Member member = directory.neighbour(peer).or(() -> state.listed(peer)).orElse(null);
    CollectionVersion collection =
        past.transaction().catalog().activeById(past.traces().collectionId()).orElse(null);
    if (description == null || member == null || collection == null) {
      return true;
    }
    return description
        .access(member.role(), member.name(), member.labels(), collection.name())
        .readable()
        .filter(filter -> !past.of(filter).isEmpty())
        .isPresent();
  }

  @Override
  public Optional<String> memberDid(PeerId peer) {
    return pair(peer).map(pair -> pair.peer().did()).filter(did -> !did.isEmpty());
  }

  @Override
  public Optional<PeerId> signingMember(String did) {
    return records
        .state()
        .flatMap(state ->
            directory
                .findSigner(state, did)
                .map(Member::peer)
                .or(() -> state.revocations().findKeptSigner(did)));
  }

  @Override
  public List<Predecessor> predecessors(PeerId peer) {
    return pair(peer)
        .filter(pair ->
            pair.isHub(pair.self())
                && !pair.isHub(pair.peer())
                && pair.state().listed(peer).isEmpty())
        .stream()
        .flatMap(pair -> directory.predecessors(pair.state(), pair.peer()))
        .map(it -> new Predecessor(it.peer(), it.did()))
        .toList();
  }

  @Override
  public boolean evicts(PeerId peer, String collectionName) {
    return pair(peer).stream()
        .flatMap(
            pair -> pair.description().retention(pair.peer().role(), pair.peer().labels()).stream())
        .anyMatch(rule ->
            rule.collection().equals(collectionName)
                && (rule.filter() != null
                    || rule.settings().containsKey("evictAfter")
                    || rule.settings().containsKey("maxSize")));
  }

  @Override
  public boolean onlySends(CollectionVersion collection) {
    FleetState state = records.state().orElse(null);
    Member self = state == null ? null : state.member().orElse(null);
    return state != null
        && self != null
        && state
            .description()
            .map(it -> it.access(self.role(), self.name(), self.labels(), collection.name()))
            .filter(access -> access.up().isPresent() && access.readable().isEmpty())
            .isPresent();
  }

  @Override
  public Pacing pacing(PeerId peer, CollectionVersion collection) {
    return pair(peer).map(pair -> pacing(pair, collection)).orElse(Pacing.NONE);
  }

  private static Pacing pacing(Pair pair, CollectionVersion collection) {
    if (pair.isHub(pair.self()) == pair.isHub(pair.peer())) {
      return Pacing.NONE;
    }
    return pair.isHub(pair.self())
        ? pair.access(pair.peer(), collection).downPacing()
        : pair.access(pair.self(), collection).upPacing();
  }

  @Override
  public boolean hasFlows() {
    return true;
  }

  @Override
  public Optional<Flow> flow(PeerId peer, CollectionVersion collection) {
    return pair(peer)
        .filter(pair -> pair.isDescribed(collection) && pair.isHub(pair.peer()))
        .flatMap(pair -> flow(pair, collection));
  }

  private static Optional<Flow> flow(Pair pair, CollectionVersion collection) {
    if (pair.isHub(pair.self())) {
      return Optional.of(new Flow(UNFILTERED, UNFILTERED, false));
    }
    Access own = pair.access(pair.self(), collection);
    return Optional.of(new Flow(own.up().orElse(""), own.down().orElse(""), true));
  }

  @Override
  public boolean offersOnce() {
    return true;
  }

  @Override
  public boolean subscribesUsed() {
    return true;
  }

  @Override
  public boolean subscribesUsed(CollectionVersion collection) {
    FleetState state = records.state().orElse(null);
    Member self = state == null || state.isHub() ? null : state.member().orElse(null);
    return state != null
        && self != null
        && state
            .description()
            .filter(description -> description.subscribesUsed(self.role(), collection.name()))
            .isPresent();
  }
}
