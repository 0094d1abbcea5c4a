package io.defradb.fleet.rights;

import io.defradb.db.erasure.DocumentTrace;
import io.defradb.db.erasure.OrderTraces;
import io.defradb.fleet.hub.Grant;
import io.defradb.fleet.hub.HistoryRecorder;
import io.defradb.fleet.hub.MemberHistory;
import io.defradb.fleet.hub.Registry;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.schema.CollectionVersion;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * On a hub, finds the present and former members that the descriptions have ever allowed to have
 * some documents. Where a history is incomplete, it errs towards naming a member. Not thread-safe.
 */
final class PossibleHolders {
  /** Limits the time of an order. After so many tests of a document, every filter matches. */
  private static final int TESTS_MAX = 200_000;

  private final FleetState state;
  private final Registry registry;
  private final HistoryRecorder recorder;
  private final PastMatches past;
  private final OrderTraces traces;

  /** The hubs that have left. What they knew about the documents' ways is lost. */
  private final Set<String> formerHubs = new HashSet<>();

  private final Set<PeerId> revokedWriters = new HashSet<>();
  private final boolean hasKey;
  private final Map<String, List<DocumentTrace>> matches = new HashMap<>();
  private long tests;

  PossibleHolders(FleetState state, Registry registry, HistoryRecorder recorder, PastMatches past) {
    this.state = state;
    this.registry = registry;
    this.recorder = recorder;
    this.past = past;
    this.traces = past.traces();
    Optional<CollectionVersion> collection =
        past.transaction().catalog().activeById(traces.collectionId());
    this.hasKey = collection.filter(it -> it.identity().hasKey()).isPresent();
    collection.ifPresent(
        it -> new RevokedWriters(state, registry, it).all().forEach(revokedWriters::add));
    registry.formerHubs(state).forEach(peer -> formerHubs.add(peer.toString()));
  }

  /** Returns their peer IDs. A member that has moved takes the documents to its other groups. */
  Set<String> find() {
    Set<String> found = new TreeSet<>();
    Set<String> groups = new HashSet<>();
    state.member().flatMap(state::group).ifPresent(groups::add);
    registry
        .history(state.self())
        .ifPresent(own -> grants(own).forEach(it -> groups.add(it.group())));
    if (traces.documents().stream().anyMatch(document -> document.firstSeq() == 0)) {
      registry.histories().forEach(each -> grants(each).forEach(it -> groups.add(it.group())));
    }
    for (int examined = -1; examined < groups.size(); ) {
      examined = groups.size();
      for (MemberHistory history : registry.histories()) {
        String id = history.peer().toString();
        if (!found.contains(id) && mayHaveHad(history, groups)) {
          found.add(id);
          grants(history).forEach(grant -> groups.add(grant.group()));
        }
      }
    }
    return found;
  }

  private Stream<Grant> grants(MemberHistory history) {
    return history.grants().stream().filter(it -> it.collectionId().equals(traces.collectionId()));
  }

  private boolean mayHaveHad(MemberHistory history, Set<String> groups) {
    PeerId peer = history.peer();
    String did = registry.find(peer).map(device -> device.member().did()).orElse("");
    if (traces.documents().stream()
        .anyMatch(it -> it.signers().contains(did) || it.senders().contains(peer.toString()))) {
      return true;
    }
    if (!history.isComplete(state.descriptionNumber()) || recorder.gap().hides(peer)) {
      return traces.documents().stream().anyMatch(document -> existedBefore(document, peer));
    }
    return grants(history)
        .filter(grant -> groups.contains(grant.group()))
        .anyMatch(grant ->
            matching(grant.filter()).stream().anyMatch(it -> mayHaveHad(history, grant, it)));
  }

  private boolean mayHaveHad(MemberHistory history, Grant grant, DocumentTrace document) {
    if (!grant.isReadable() && revokedWriters.contains(history.peer())) {
      return true;
    }
    return (grant.isReadable() || hasUnknownAuthors(document) || isSuccessor(history, document))
        && existedBefore(document, history.peer());
  }

  private boolean hasUnknownAuthors(DocumentTrace document) {
    return !document.has(DocumentTrace.Evidence.COMPLETE)
        || !Collections.disjoint(document.senders(), formerHubs);
  }

  /** A device receives the documents of an earlier device with its name, even if it only writes. */
  private boolean isSuccessor(MemberHistory history, DocumentTrace document) {
    return document.signers().stream()
        .flatMap(did -> registry.findSigner(did).stream())
        .anyMatch(author -> author.name().equals(history.name()));
  }

  /**
   * Returns whether a document may have existed before a member left. Another hub that had it first
   * names the member in its receipt, unless that hub has left. Such a hub may also have had a key
   * that a remaining hub has created again.
   */
  private boolean existedBefore(DocumentTrace document, PeerId member) {
    String sender = document.firstSender();
    boolean mayBeOlder =
        !formerHubs.isEmpty()
            && (hasKey || (!sender.isEmpty() && !state.isHub(PeerId.parse(sender))));
    return mayBeOlder || document.firstSeq() <= recorder.leftSeq(member);
  }

  /** Returns the documents that have matched a filter at any time, or may have. */
  private List<DocumentTrace> matching(String filter) {
    return matches.computeIfAbsent(filter, this::test);
  }

  private List<DocumentTrace> test(String filter) {
    tests += traces.documents().size();
    return tests > TESTS_MAX ? traces.documents() : past.of(filter);
  }
}
